package io.millrace.scenarios.queue;

import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.checker.queue.Verdict;
import io.millrace.host.Host;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.EndTxnRequest;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest.AlterableConfig;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.protocol.message.ReadShareGroupStateResponse;
import io.millrace.protocol.message.RedriveRecordsRequest;
import io.millrace.protocol.message.ShareAcknowledgeRequest;
import io.millrace.protocol.message.ShareAcknowledgeResponse;
import io.millrace.protocol.message.WriteShareGroupStateRequest;
import io.millrace.scenarios.planted.PlantedNet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// Plants a [PlantedQueueBug] in all nodes of a cluster, by altering their requests and responses.
/// A node's requests to itself stay as they are.
final class PlantedQueueMessages implements SimulatedCluster.Seams, PlantedNet.Messages {
  private static final byte AVAILABLE = 0;

  private final PlantedQueueBug bug;
  private final SplittableRandom random;

  PlantedQueueMessages(PlantedQueueBug bug, long seed) {
    this.bug = bug;
    this.random = new SplittableRandom(seed * 131 + bug.name().hashCode());
  }

  @Override
  public Host host(Host host, Supplier<ClusterImage> image) {
    return host.with(new PlantedNet(host.net(), this));
  }

  @Override
  public boolean isConcerned(ApiKey api) {
    return api
        == switch (bug) {
          case FINISHES_RELEASED,
              RELEASES_ACCEPTED,
              REJECTS_ACCEPTED,
              REJECTS_RELEASED,
              SKIPS_REJECTED,
              RELEASES_RENEWED,
              ACKNOWLEDGES_ERRORS ->
              ApiKey.SHARE_ACKNOWLEDGE;
          case IGNORES_KEYS,
              IGNORES_DELIVERY_TIMES,
              IGNORES_BACKOFF,
              IGNORES_DELIVERY_LIMIT,
              IGNORES_LOCK_DURATION,
              DELIVERS_ABORTED,
              COPIES_NOTHING ->
              ApiKey.INCREMENTAL_ALTER_CONFIGS;
          case STORES_NO_RELEASES, STORES_NOTHING -> ApiKey.WRITE_SHARE_GROUP_STATE;
          case LOADS_ONLY_THE_START, LOADS_NO_BACKOFF -> ApiKey.READ_SHARE_GROUP_STATE;
          case IGNORES_REDRIVE -> ApiKey.REDRIVE_RECORDS;
          case REPEATS_DEAD_LETTERS -> ApiKey.PRODUCE;
          case ABORTS_COMMITTED -> ApiKey.END_TXN;
        };
  }

  private static <T> List<T> map(List<T> all, UnaryOperator<T> change) {
    return all.stream().map(change).toList();
  }

  @Override
  public ApiMessage request(ApiKey api, ApiMessage request) {
    return switch (request) {
      case ShareAcknowledgeRequest all ->
          all.toBuilder()
              .topics(
                  map(
                      all.topics(),
                      topic ->
                          topic.toBuilder()
                              .partitions(map(topic.partitions(), this::misread))
                              .build()))
              .build();
      case IncrementalAlterConfigsRequest all ->
          all.toBuilder()
              .resources(
                  map(
                      all.resources(),
                      each -> each.toBuilder().configs(map(each.configs(), this::ignored)).build()))
              .build();
      case WriteShareGroupStateRequest all ->
          all.toBuilder()
              .topics(
                  map(
                      all.topics(),
                      topic ->
                          topic.toBuilder()
                              .partitions(map(topic.partitions(), this::incomplete))
                              .build()))
              .build();
      case RedriveRecordsRequest redrive -> redrive.toBuilder().validateOnly(true).build();
      case EndTxnRequest end ->
          random.nextInt(3) == 0 ? end.toBuilder().committed(false).build() : end;
      default -> request;
    };
  }

  private ShareAcknowledgeRequest.AcknowledgePartition misread(
      ShareAcknowledgeRequest.AcknowledgePartition partition) {
    return partition.toBuilder()
        .acknowledgementBatches(
            map(
                partition.acknowledgementBatches(),
                batch ->
                    batch.toBuilder()
                        .acknowledgeTypes(map(batch.acknowledgeTypes(), this::misread))
                        .build()))
        .build();
  }

  private byte misread(byte type) {
    return switch (bug) {
      case FINISHES_RELEASED -> swap(type, Verdict.RELEASE, Verdict.ACCEPT);
      case RELEASES_ACCEPTED -> swap(type, Verdict.ACCEPT, Verdict.RELEASE);
      case REJECTS_ACCEPTED -> swap(type, Verdict.ACCEPT, Verdict.REJECT);
      case REJECTS_RELEASED -> swap(type, Verdict.RELEASE, Verdict.REJECT);
      case SKIPS_REJECTED -> swap(type, Verdict.REJECT, Verdict.ACCEPT);
      case RELEASES_RENEWED -> swap(type, Verdict.RENEW, Verdict.RELEASE);
      default -> type;
    };
  }

  private byte swap(byte type, Verdict sent, Verdict applied) {
    return type == ShareMessages.code(sent) && random.nextBoolean()
        ? ShareMessages.code(applied)
        : type;
  }

  private AlterableConfig ignored(AlterableConfig setting) {
    Map.Entry<String, String> instead =
        switch (bug) {
          case IGNORES_KEYS -> Map.entry("share.order", "none");
          case IGNORES_DELIVERY_TIMES -> Map.entry("share.deliver.at.enable", "false");
          case IGNORES_BACKOFF -> Map.entry("share.retry.backoff.ms", "0");
          case IGNORES_DELIVERY_LIMIT -> Map.entry("share.delivery.count.limit", "10");
          case IGNORES_LOCK_DURATION -> Map.entry("share.record.lock.duration.ms", "1000");
          case DELIVERS_ABORTED -> Map.entry("share.isolation.level", "read_uncommitted");
          case COPIES_NOTHING -> Map.entry("errors.deadletterqueue.copy.record.enable", "false");
          default -> throw new IllegalStateException(bug + " is not about a setting");
        };
    return setting.name().equals(instead.getKey())
        ? setting.toBuilder().value(instead.getValue()).build()
        : setting;
  }

  private WriteShareGroupStateRequest.PartitionData incomplete(
      WriteShareGroupStateRequest.PartitionData write) {
    return write.toBuilder()
        .stateBatches(
            write.stateBatches().stream()
                .filter(
                    each ->
                        bug == PlantedQueueBug.STORES_NO_RELEASES
                            && (each.deliveryState() != AVAILABLE || each.deliveryCount() == 0))
                .toList())
        .build();
  }

  @Override
  public ApiMessage response(ApiKey api, ApiMessage request, ApiMessage response) {
    return switch (response) {
      case ShareAcknowledgeResponse all when bug == PlantedQueueBug.ACKNOWLEDGES_ERRORS ->
          all.toBuilder()
              .responses(
                  map(
                      all.responses(),
                      topic ->
                          topic.toBuilder()
                              .partitions(
                                  map(
                                      topic.partitions(),
                                      each ->
                                          each.toBuilder()
                                              .errorCode(ErrorCode.NONE.code())
                                              .build()))
                              .build()))
              .build();
      case ReadShareGroupStateResponse all ->
          all.toBuilder()
              .results(
                  map(
                      all.results(),
                      topic ->
                          topic.toBuilder()
                              .partitions(map(topic.partitions(), this::forgetful))
                              .build()))
              .build();
      case ProduceResponse all ->
          all.toBuilder().responses(map(all.responses(), this::timedOut)).build();
      default -> response;
    };
  }

  private ReadShareGroupStateResponse.PartitionResult forgetful(
      ReadShareGroupStateResponse.PartitionResult state) {
    return state.toBuilder()
        .stateBatches(
            bug == PlantedQueueBug.LOADS_ONLY_THE_START
                ? List.of()
                : map(
                    state.stateBatches(),
                    each ->
                        each.deliveryState() == AVAILABLE
                            ? each.toBuilder().dueMs(-1).build()
                            : each))
        .build();
  }

  private ProduceResponse.TopicProduceResponse timedOut(
      ProduceResponse.TopicProduceResponse topic) {
    return topic.name().equals(QueueSetup.DEAD_LETTER_TOPIC) && random.nextInt(3) == 0
        ? topic.toBuilder()
            .partitionResponses(
                map(
                    topic.partitionResponses(),
                    each -> each.toBuilder().errorCode(ErrorCode.REQUEST_TIMED_OUT.code()).build()))
            .build()
        : topic;
  }
}
