package io.millrace.broker.api.record;

import io.millrace.broker.replicas.PartitionLocator;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.listeners.metrics.RecentProducers;
import io.millrace.listeners.metrics.Traffic;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.BatchCheck;
import io.millrace.listeners.request.FlushGroup;
import io.millrace.listeners.request.Notices;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.TopicNames;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.replication.LedPartition;
import io.millrace.replication.PartitionKey;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.health.LogDirectoryFailedException;
import io.millrace.storage.health.LogDirectoryFullException;
import io.millrace.storage.health.LogDirectoryHangsException;
import io.millrace.storage.log.AppendResult;
import io.millrace.storage.producer.VerificationGuard;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Appends record batches, one for each partition of the request.
///
/// `acks` is 0 (no response; an error closes the connection), 1 (respond once the leader has
/// appended) or -1 (respond once the records are committed, within the request's timeout). With 1,
/// the response also waits for the commit if no other replica is in sync. So a client can read its
/// records with the next request, as in Kafka, where such records are committed at once.
///
/// Versions: 3 is the oldest, with record batches of version 2; 4 adds KAFKA_STORAGE_ERROR; 5 adds
/// the log start offset; 7 allows zstd; 8 adds error messages, and names the invalid records
/// (KIP-467); 10 returns the current leader (KIP-951); 11 adds TRANSACTION_ABORTABLE; 12 belongs to
/// transaction version 2, which adds a partition to the transaction on the first write (KIP-890);
/// 13 names topics by id.
public final class ProduceHandler implements ApiHandler<ProduceRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(ProduceHandler.class);

  private static final short ACKS_NONE = 0;
  private static final short ACKS_LEADER = 1;
  private static final short ACKS_ALL = -1;
  private static final short FIRST_VERSION_WITH_STORAGE_ERROR = 4;
  private static final short FIRST_VERSION_WITH_ZSTD = 7;
  private static final short FIRST_VERSION_WITH_IDS = 13;

  private final PartitionLocator partitions;
  private final Clock clock;
  private final ProduceVerification verification;
  private final BatchCheck check;
  private final RejectedBatches refused;
  private final Traffic traffic;
  private final Notices notices;
  private final NamedRecords named = new NamedRecords(Runtime.getRuntime().maxMemory());

  public ProduceHandler(
      PartitionLocator partitions,
      Clock clock,
      ProduceVerification verification,
      BatchCheck check,
      Traffic traffic) {
    this.check = check;
    this.traffic = traffic;
    this.partitions = partitions;
    this.clock = clock;
    this.verification = verification;
    this.refused = new RejectedBatches(clock);
    this.notices = new Notices(clock, LOG);
  }

  @Override
  public ApiKey api() {
    return ApiKey.PRODUCE;
  }

  @Override
  public Reply handle(ProduceRequest request, RequestContext context)
      throws IOException, InterruptedException {
    NamedRecords.Share names = named.newShare();
    boolean waits = false;
    try {
      Reply reply = handle(request, context, names);
      waits = reply instanceof Reply.Later;
      return reply;
    } finally {
      if (!waits) {
        names.release();
      }
    }
  }

  private Reply handle(ProduceRequest request, RequestContext context, NamedRecords.Share names)
      throws IOException, InterruptedException {
    short acks = request.acks();
    ProduceVerification.Verified verified = verification.verify(request, context);
    Appends appends =
        new Appends(
            request.topicData().size(),
            acks == ACKS_ALL,
            traffic,
            RecentProducers.Sender.of(context),
            clock.wallMs());
    for (ProduceRequest.TopicProduceData topic : request.topicData()) {
      List<Append> ofTopic = new ArrayList<>(topic.partitionData().size());
      for (ProduceRequest.PartitionProduceData data : topic.partitionData()) {
        PartitionKey key = key(topic, data, context.version());
        Append append = append(key, data, verified.of(key), request, context);
        if (append.error() == ErrorCode.NONE) {
          refused.forget(key, data.records());
        } else {
          refused.note(key, data.records(), append.error());
          append = append.naming(names.keep(append.badRecords()));
        }
        ofTopic.add(append);
      }
      appends.add(topic, ofTopic);
    }
    if (acks == ACKS_NONE) {
      appends.count();
      Optional<Append> failed = appends.firstFailed();
      return failed.isEmpty()
          ? new Reply.Silent()
          : new Reply.Close("a produce request without acks failed: " + failed.get());
    }
    if (appends.areDone()) {
      return new Reply.Now(appends.response());
    }
    Deadline deadline = clock.deadlineIn(Duration.ofMillis(Math.max(0, request.timeoutMs())));
    return new Reply.Later(new Acknowledgement(appends, names, deadline, clock));
  }

  /// The response that waits for the commit of the appends.
  private record Acknowledgement(
      Appends appends, NamedRecords.Share names, Deadline deadline, Clock clock)
      implements Reply.Answer {

    @Override
    public boolean isReady() {
      return appends.areDone();
    }

    @Override
    public boolean isReadyOrNotifies(Runnable listener) {
      return appends.areDoneOrNotify(listener);
    }

    @Override
    public long heapBytes() {
      return appends.heapBytes();
    }

    @Override
    public boolean needsTask() {
      return clock.isPast(deadline) || appends.areStuck();
    }

    @Override
    public ApiMessage await() throws InterruptedException {
      try {
        return appends.await(deadline);
      } finally {
        names.release();
      }
    }

    @Override
    public void abandon() {
      names.release();
    }
  }

  static PartitionKey key(
      ProduceRequest.TopicProduceData topic,
      ProduceRequest.PartitionProduceData data,
      short version) {
    return version >= FIRST_VERSION_WITH_IDS
        ? PartitionKey.byId(topic.topicId(), data.index())
        : PartitionKey.byName(topic.name(), data.index());
  }

  private Append append(
      PartitionKey key,
      ProduceRequest.PartitionProduceData data,
      ProduceVerification.Verdict verdict,
      ProduceRequest request,
      RequestContext context)
      throws InterruptedException {
    short version = context.version();
    short acks = request.acks();
    if (acks != ACKS_NONE && acks != ACKS_LEADER && acks != ACKS_ALL) {
      return Append.failed(
          data.index(), ErrorCode.INVALID_REQUIRED_ACKS, "acks is " + acks + ", not 0, 1 or -1");
    }
    if (verdict.error() != ErrorCode.NONE) {
      return Append.failed(
          data.index(),
          verdict.error(),
          "the transaction coordinator does not let the batch into the transaction of "
              + request.transactionalId());
    }
    Optional<LedPartition> found = partitions.find(key);
    if (found.isEmpty()) {
      return Append.failed(data.index(), partitions.whyMissing(key), null);
    }
    LedPartition partition = found.get();
    if (TopicNames.isInternal(partition.name().topic())) {
      return Append.failed(
          data.index(),
          ErrorCode.INVALID_TOPIC_EXCEPTION,
          "only the coordinators write to " + partition.name().topic());
    }
    if (acks == ACKS_ALL && !partition.hasEnoughReplicas()) {
      return Append.failed(
          data.index(),
          ErrorCode.NOT_ENOUGH_REPLICAS,
          partition.name() + " has fewer replicas in sync than min.insync.replicas");
    }
    if (!(data.records() instanceof RecordData.Buffer(ByteBuffer batches))) {
      return Append.failed(
          data.index(), ErrorCode.INVALID_RECORD, "the request carries no records");
    }
    try {
      Optional<Append> refusal = refusal(data.index(), batches, request, version);
      if (refusal.isPresent()) {
        return refusal.get();
      }
      if (refused.hasEarlier(key, batches, partition.log())) {
        return Append.failed(
            data.index(),
            ErrorCode.NOT_ENOUGH_REPLICAS,
            "the producer's first batch was refused, and comes before this one");
      }
      check.check(partition.name().topic(), batches);
      boolean awaitsFlush = acks == ACKS_ALL || (acks == ACKS_LEADER && partition.commitsAlone());
      FlushGroup flushes = awaitsFlush ? context.caller().connection().flushes() : FlushGroup.NONE;
      return append(partition, data.index(), batches, verdict.guard(), flushes, version);
    } catch (InvalidBatchException e) {
      notices.log(
          partition.name() + " " + e.errorCode(),
          "Refused records for " + partition.name() + ": " + e.getMessage());
      return Append.invalid(data.index(), e);
    }
  }

  /// Returns the error for a batch that is not allowed in this request. Runs before the log sees
  /// the batch.
  private static Optional<Append> refusal(
      int index, ByteBuffer batches, ProduceRequest request, short version) {
    BatchCursor batch = RecordBatches.over(batches);
    if (!batch.next()) {
      return Optional.empty();
    }
    if (batch.isTransactional() && request.transactionalId() == null) {
      // Without a transactional id in the request, the batch cannot be authorized (CVE-2018-17196).
      return Optional.of(
          Append.failed(
              index,
              ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
              "the batch is transactional, but the request has no transactional id"));
    }
    if (version < FIRST_VERSION_WITH_ZSTD && batch.compression() == Compression.ZSTD) {
      return Optional.of(
          Append.failed(
              index,
              ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
              "zstd needs version " + FIRST_VERSION_WITH_ZSTD + " of Produce"));
    }
    return Optional.empty();
  }

  private static Append append(
      LedPartition partition,
      int index,
      ByteBuffer batches,
      VerificationGuard guard,
      FlushGroup flushes,
      short version) {
    // After either error, clients refresh their metadata and retry the batch.
    ErrorCode failure =
        version >= FIRST_VERSION_WITH_STORAGE_ERROR
            ? ErrorCode.KAFKA_STORAGE_ERROR
            : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    try {
      int start = batches.position();
      int bytes = batches.remaining();
      AppendResult result = partition.append(batches, guard, flushes.deferred());
      return Append.of(index, partition, result, bytes, BatchHeader.recordCount(batches, start));
    } catch (LogDirectoryFailedException
        | LogDirectoryFullException
        | LogDirectoryHangsException e) {
      return Append.failed(index, failure, e.getMessage());
    } catch (IOException e) {
      LOG.error("Cannot append to {}", partition.name(), e);
      return Append.failed(index, failure, e.getMessage());
    }
  }
}
