package io.millrace.broker.api.record;

import io.millrace.broker.replicas.PartitionLocator;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.DiskFullException;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.TopicNames;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DeleteRecordsRequest;
import io.millrace.protocol.message.DeleteRecordsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.replication.LedPartition;
import io.millrace.replication.PartitionKey;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.LogHome;
import io.millrace.storage.log.RemoteLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Advances log start offsets (KIP-107). Records below them are no longer readable, and leave the
/// disk with their segments. Responds once all live replicas have the new offset, so that the
/// records cannot reappear under the next leader, or when the request times out.
///
/// A tiered partition gets its new start in the metadata first. If only its local log had it,
/// readers would skip the records between the store and that log.
///
/// Versions: 0 to 2 differ only in encoding; 2 is the first flexible one.
public final class DeleteRecordsHandler implements ApiHandler<DeleteRecordsRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(DeleteRecordsHandler.class);

  /// Stands for the high watermark.
  private static final long ALL = -1;

  private static final long UNKNOWN_LOW_WATERMARK = -1;

  private final PartitionLocator partitions;
  private final Clock clock;

  public DeleteRecordsHandler(PartitionLocator partitions, Clock clock) {
    this.partitions = partitions;
    this.clock = clock;
  }

  /// The outcome for one partition. `offset` is the new start of its log on all replicas.
  /// `partition` is null after a failure. `isTiered` includes a partition that is about to be.
  private record Deletion(
      int index, @Nullable LedPartition partition, long offset, boolean isTiered, ErrorCode error) {
    static Deletion failed(int index, ErrorCode error) {
      return new Deletion(index, null, UNKNOWN_LOW_WATERMARK, false, error);
    }

    boolean isDone() {
      return partition == null
          || (!isTiered
              && partition.log().futureRemote() == null
              && partition.lowWatermark() >= offset);
    }

    /// The metadata hold the start of a tiered partition, whichever replica leads it.
    Deletion commit(Deadline deadline) throws InterruptedException {
      RemoteLog remote = partition == null ? null : partition.log().futureRemote();
      if (partition == null || remote == null) {
        return this;
      }
      ErrorCode outcome = remote.deleteBefore(offset, partition.leaderEpoch(), deadline);
      return outcome == ErrorCode.NONE ? this : failed(index, outcome);
    }

    DeleteRecordsResponse.DeleteRecordsPartitionResult await(Deadline deadline)
        throws InterruptedException {
      if (partition == null) {
        return result(UNKNOWN_LOW_WATERMARK, error);
      }
      RemoteLog remote = partition.log().remote();
      // When tiering ends, only the starts of the replicas count.
      if (remote != null && !remote.isEnding() && remote.startOffset() >= offset) {
        return result(remote.startOffset(), ErrorCode.NONE);
      }
      ErrorCode outcome = partition.awaitDeleted(offset, deadline);
      return outcome == ErrorCode.NOT_LEADER_OR_FOLLOWER
          ? result(UNKNOWN_LOW_WATERMARK, outcome)
          : result(Math.min(partition.lowWatermark(), partition.log().firstOffset()), outcome);
    }

    private DeleteRecordsResponse.DeleteRecordsPartitionResult result(
        long lowWatermark, ErrorCode outcome) {
      return DeleteRecordsResponse.DeleteRecordsPartitionResult.builder()
          .partitionIndex(index)
          .lowWatermark(lowWatermark)
          .errorCode(outcome.code())
          .build();
    }
  }

  @Override
  public ApiKey api() {
    return ApiKey.DELETE_RECORDS;
  }

  @Override
  public Reply handle(DeleteRecordsRequest request, RequestContext context)
      throws InterruptedException {
    List<String> topics = new ArrayList<>();
    List<List<Deletion>> deletions = new ArrayList<>();
    for (DeleteRecordsRequest.DeleteRecordsTopic topic : request.topics()) {
      List<Deletion> ofTopic = new ArrayList<>();
      for (DeleteRecordsRequest.DeleteRecordsPartition partition : topic.partitions()) {
        ofTopic.add(check(topic.name(), partition));
      }
      topics.add(topic.name());
      deletions.add(ofTopic);
    }
    applyLocally(deletions, each -> !each.isTiered);
    Deadline deadline = clock.deadlineIn(Duration.ofMillis(Math.max(0, request.timeoutMs())));
    return deletions.stream().flatMap(List::stream).allMatch(Deletion::isDone)
        ? new Reply.Now(await(topics, deletions, deadline))
        : new Reply.Later(() -> await(topics, deletions, deadline));
  }

  private static DeleteRecordsResponse await(
      List<String> topics, List<List<Deletion>> deletions, Deadline deadline)
      throws InterruptedException {
    commit(deletions, deadline);
    applyLocally(deletions, Deletion::isTiered);
    // Tiering begins with the start of the local log, and may have begun in between.
    commit(deletions, deadline);
    List<DeleteRecordsResponse.DeleteRecordsTopicResult> results = new ArrayList<>();
    for (int i = 0; i < topics.size(); i++) {
      List<DeleteRecordsResponse.DeleteRecordsPartitionResult> ofTopic = new ArrayList<>();
      for (Deletion deletion : deletions.get(i)) {
        ofTopic.add(deletion.await(deadline));
      }
      results.add(
          DeleteRecordsResponse.DeleteRecordsTopicResult.builder()
              .name(topics.get(i))
              .partitions(ofTopic)
              .build());
    }
    return DeleteRecordsResponse.builder().topics(results).build();
  }

  private static void commit(List<List<Deletion>> deletions, Deadline deadline)
      throws InterruptedException {
    for (List<Deletion> ofTopic : deletions) {
      for (int i = 0; i < ofTopic.size(); i++) {
        ofTopic.set(i, ofTopic.get(i).commit(deadline));
      }
    }
  }

  private Deletion check(String topic, DeleteRecordsRequest.DeleteRecordsPartition wanted) {
    int index = wanted.partitionIndex();
    if (TopicNames.isInternal(topic)) {
      // The coordinators would lose groups and transactions.
      return Deletion.failed(index, ErrorCode.INVALID_TOPIC_EXCEPTION);
    }
    PartitionKey key = PartitionKey.byName(topic, index);
    Optional<LedPartition> found = partitions.find(key);
    if (found.isEmpty()) {
      return Deletion.failed(index, partitions.whyMissing(key));
    }
    LedPartition partition = found.get();
    LogConfig.Retention config = partition.log().config().retention();
    if (partition.isMirrored() || (config.isCompacting() && !config.isDeleting())) {
      // Only compaction removes records from a compacted topic. A mirrored one follows its source.
      return Deletion.failed(index, ErrorCode.POLICY_VIOLATION);
    }
    long highWatermark = partition.highWatermark();
    long offset = wanted.offset() == ALL ? highWatermark : wanted.offset();
    if (offset < 0 || offset > highWatermark) {
      return Deletion.failed(index, ErrorCode.OFFSET_OUT_OF_RANGE);
    }
    boolean isTiered = partition.log().futureRemote() != null;
    return new Deletion(index, partition, offset, isTiered, ErrorCode.NONE);
  }

  private static void applyLocally(List<List<Deletion>> deletions, Predicate<Deletion> isDue) {
    deletions.forEach(ofTopic -> ofTopic.replaceAll(each -> isDue.test(each) ? raise(each) : each));
    Set<LogHome> checkpointed = new HashSet<>();
    deletions.forEach(
        ofTopic ->
            ofTopic.replaceAll(each -> isDue.test(each) ? persist(each, checkpointed) : each));
  }

  /// Raises the start offset in memory.
  private static Deletion raise(Deletion deletion) {
    LedPartition partition = deletion.partition;
    if (partition == null) {
      return deletion;
    }
    try {
      partition.log().followLogStartOffset(deletion.offset);
      return deletion;
    } catch (IOException e) {
      return failed(deletion.index, partition, deletion.offset, e);
    }
  }

  /// One checkpoint covers all partitions of its directory, and visits each of them.
  private static Deletion persist(Deletion deletion, Set<LogHome> checkpointed) {
    LedPartition partition = deletion.partition;
    if (partition == null) {
      return deletion;
    }
    try {
      LogHome directory = partition.log().home();
      // The checkpoint may have missed a log that was closed meanwhile.
      if (checkpointed.contains(directory) && !partition.log().isOffline()) {
        partition.announceStart();
      } else {
        partition.deleteRecordsBefore(deletion.offset);
        checkpointed.add(directory);
      }
      return deletion;
    } catch (IOException e) {
      return failed(deletion.index, partition, deletion.offset, e);
    }
  }

  private static Deletion failed(
      int index, LedPartition partition, long offset, IOException cause) {
    if (cause instanceof DiskFullException) {
      LOG.warn("No space yet to delete records of {} before offset {}", partition.name(), offset);
    } else {
      LOG.error("Cannot delete records of {} before offset {}", partition.name(), offset, cause);
    }
    return Deletion.failed(index, ErrorCode.KAFKA_STORAGE_ERROR);
  }
}
