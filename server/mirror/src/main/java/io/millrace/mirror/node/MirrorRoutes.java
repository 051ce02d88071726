package io.millrace.mirror.node;

import io.millrace.cluster.topics.StateTopics;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.route.Guard;
import io.millrace.listeners.route.Route;
import io.millrace.metadata.Partition;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.mirror.MirrorState;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.mirror.copy.Copies;
import io.millrace.mirror.copy.PartitionCopy;
import io.millrace.mirror.copy.TransactionCut;
import io.millrace.mirror.operation.Operations;
import io.millrace.mirror.operation.Status;
import io.millrace.mirror.operation.Verification;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.AlterMirrorRequest;
import io.millrace.protocol.message.AlterMirrorResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeMirrorsRequest;
import io.millrace.protocol.message.DescribeMirrorsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ProbeMirrorRequest;
import io.millrace.protocol.message.ProbeMirrorResponse;
import io.millrace.protocol.message.ProbeMirrorResponse.ProbedPartition;
import io.millrace.protocol.message.SettleTransactionsRequest;
import io.millrace.protocol.message.SettleTransactionsResponse;
import io.millrace.protocol.message.VerifyMirrorRequest;
import io.millrace.protocol.message.VerifyMirrorResponse;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// The APIs of mirrors at a broker, all of them Millrace's own. A mirror creates ACLs, so changing
/// one takes the same permission.
record MirrorRoutes(MirrorServices services, Copies copies, Workers workers) {
  private static final Duration METADATA_LIMIT = Duration.ofSeconds(5);

  List<Route<?>> all() {
    Operations operations = new Operations(services);
    return List.of(
        new Route<>(
            new WaitingHandler<AlterMirrorRequest>(
                ApiKey.ALTER_MIRROR,
                (request, _) -> operations.run(request),
                (error, message) ->
                    AlterMirrorResponse.builder().errorCode(error).errorMessage(message).build()),
            Guard.cluster(Operation.ALTER)),
        new Route<>(
            new WaitingHandler<DescribeMirrorsRequest>(
                ApiKey.DESCRIBE_MIRRORS,
                (request, context) -> new Status(services, context.sees()).describe(request.name()),
                (error, message) ->
                    DescribeMirrorsResponse.builder()
                        .errorCode(error)
                        .errorMessage(message)
                        .build()),
            asked ->
                asked.rights().authorizeOnCluster(Operation.DESCRIBE)
                    ? asked.passWithKnownTopics()
                    : asked.refuse(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)),
        new Route<>(
            new WaitingHandler<VerifyMirrorRequest>(
                ApiKey.VERIFY_MIRROR,
                (request, _) -> Verification.run(services, request),
                (error, message) ->
                    VerifyMirrorResponse.builder().errorCode(error).errorMessage(message).build()),
            Guard.cluster(Operation.ALTER)),
        new Route<>(
            new WaitingHandler<ProbeMirrorRequest>(
                ApiKey.PROBE_MIRROR,
                (request, _) -> probe(request),
                (error, message) ->
                    ProbeMirrorResponse.builder().errorCode(error).errorMessage(message).build()),
            Guard.nodesOnly()),
        new Route<>(
            new WaitingHandler<SettleTransactionsRequest>(
                ApiKey.SETTLE_TRANSACTIONS,
                (_, _) -> settle(),
                (error, message) ->
                    SettleTransactionsResponse.builder()
                        .errorCode(error)
                        .errorMessage(message)
                        .build()),
            Guard.cluster(Operation.DESCRIBE)));
  }

  private ApiMessage probe(ProbeMirrorRequest request) throws IOException, InterruptedException {
    if (!services
        .broker()
        .metadata()
        .awaitInForce(
            image -> image.offset() >= request.metadataOffset(),
            services.clock().deadlineIn(METADATA_LIMIT))) {
      throw new IOException("this broker's metadata are behind");
    }
    List<ProbedPartition> partitions = new ArrayList<>();
    for (PartitionCopy copy : copies.of(request.name())) {
      MirroredTopicRecord topic = copy.topic();
      boolean isCut =
          request.settledMs() >= 0 && topic != null && MirrorState.FAILING_OVER.isOf(topic);
      ProbedPartition probed =
          isCut
              ? TransactionCut.find(copy.partition().log(), copy.probe(), request.settledMs())
              : copy.probe();
      requireOnDisk(copy.partition().log(), probed);
      if (copy.partition().isSurelyLed()) {
        partitions.add(probed);
      }
    }
    return workers.report(request.name()).toBuilder().partitions(partitions).build();
  }

  /// A cut drops the whole extent that it falls into.
  private void requireOnDisk(PartitionLog log, ProbedPartition probed) throws IOException {
    PartitionArchive archive = services.image().archive().of(log.topicId(), probed.partition());
    if (probed.cut() < probed.endOffset()
        && archive.isTiered()
        && archive.extentStart(probed.cut()) < log.logStartOffset()) {
      throw new IOException(
          log.partition()
              + " cannot be cut at offset "
              + probed.cut()
              + ", which only the object store has.");
    }
  }

  private ApiMessage settle() throws IOException, InterruptedException {
    List<Partition> before = coordinators();
    long nowMs = services.broker().transactions().nowMs();
    OptionalLong settledMs = services.broker().transactions().settledMs();
    if (settledMs.isEmpty() || !before.equals(coordinators())) {
      throw new IOException("a transaction coordinator is loading");
    }
    return SettleTransactionsResponse.builder()
        .nowMs(nowMs)
        .settledMs(settledMs.getAsLong())
        .epochs(before.stream().mapToLong(each -> each.leaderEpoch() + 1L).sum())
        .coordinators(before.stream().map(Partition::leader).distinct().toList())
        .build();
  }

  private List<Partition> coordinators() {
    return services
        .image()
        .topic(StateTopics.TRANSACTIONS)
        .map(topic -> List.copyOf(topic.partitions().values()))
        .orElse(List.of());
  }
}
