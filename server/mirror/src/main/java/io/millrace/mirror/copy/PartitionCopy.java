package io.millrace.mirror.copy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.metadata.mirror.MirrorState;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.mirror.remote.BatchComparison;
import io.millrace.mirror.remote.Brokers;
import io.millrace.mirror.remote.LogQueries;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.FetchResponse.PartitionData;
import io.millrace.protocol.message.ProbeMirrorResponse.ProbedPartition;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.replication.LedPartition;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.log.DeferredFlushes;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.RemoteLog;
import io.millrace.storage.producer.ActiveProducer;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A mirrored partition that this broker leads, for one leader epoch. It appends what a
/// [SourceFetcher] brings. The fetchers of two brokers of the source may overlap, so a response
/// counts only if the log still ends where it was asked for.
///
/// The topic's state is read under the lock. So once [#probe] has run after a change of the state,
/// nothing happens that the new state forbids.
public final class PartitionCopy {
  /// A copy that ran further ahead of its followers would push them out of the ISR.
  private static final int MAX_UNCOMMITTED_BYTES = 8 << 20;

  /// A forwarded batch is acknowledged when it is copied, which must not take a producer's timeout.
  private static final long MAX_FORWARDING_LAG_MS = 5_000;

  /// Tombstones stay at least until the next compaction, whatever `delete.retention.ms` says.
  private static final long MIN_TOMBSTONE_MS = 120_000;

  private final LedPartition partition;
  private final PartitionLog log;
  private final MirrorServices services;
  private final String mirror;
  private final TopicPartition name;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private CopyProgress progress = new CopyProgress();

  @GuardedBy("lock")
  private boolean hasTransactions;

  /// The `delete.retention.ms` of the metadata at the offset `retentionReadAt`.
  @GuardedBy("lock")
  private long retentionMs;

  @GuardedBy("lock")
  private long retentionReadAt = Long.MIN_VALUE;

  /// The lowest `delete.retention.ms` since the copy was last complete.
  @GuardedBy("lock")
  private long lowestRetentionMs;

  /// How long the fetch took that last made the copy complete. Its response may have been that old.
  @GuardedBy("lock")
  private long completeFetchMs;

  /// The source has no records below this offset, and the gap is reported.
  @GuardedBy("lock")
  private long sourceStart;

  /// The bytes that were appended since the log ended at `awaitedEnd`.
  @GuardedBy("lock")
  private long aheadBytes;

  @GuardedBy("lock")
  private long awaitedEnd;

  /// The topic's `sinceOffset` for which `progress` holds.
  @GuardedBy("lock")
  private long startedAt;

  /// Whether the source may have changed unseen. One that was restored from a disk's copy has other
  /// records under the same leader epoch.
  private volatile boolean isInDoubt = true;

  /// Whether the comparison waits for the source's high watermark. Meanwhile a fetch from the end
  /// shows whether the source's log is shorter.
  @GuardedBy("lock")
  private boolean isComparisonDue;

  private volatile String problem = "";
  private volatile int sourceLeader = -1;

  /// Where the next fetch begins.
  ///
  /// @param lastEpoch the leader epoch of the record before it; -1 if there is none to compare
  /// @param overlaps whether that record is fetched again, to compare it
  record Position(long offset, int lastEpoch, boolean overlaps) {}

  PartitionCopy(LedPartition partition, MirroredTopicRecord topic, MirrorServices services) {
    this.partition = partition;
    this.log = partition.log();
    this.services = services;
    this.mirror = topic.mirror();
    this.name = new TopicPartition(topic.name(), partition.name().partition());
    this.hasTransactions =
        log.activeProducers().stream()
            .anyMatch(each -> each.coordinatorEpoch() >= 0 || each.transactionStartOffset() >= 0);
    this.sourceStart = topic.partitions().get(name.partition()).startOffset();
    this.lowestRetentionMs = deleteRetentionMs();
  }

  public LedPartition partition() {
    return partition;
  }

  public String mirror() {
    return mirror;
  }

  /// The name of the partition at the source.
  public TopicPartition name() {
    return name;
  }

  /// The topic's record; null if this leadership is over.
  public @Nullable MirroredTopicRecord topic() {
    return partition.isClosed() ? null : services.image().mirrors().topics().get(log.topicId());
  }

  /// Like [#topic]; also null in a state in which nothing is copied.
  @Nullable MirroredTopicRecord copying() {
    MirroredTopicRecord topic = topic();
    return topic != null && MirrorState.of(topic).isCopying() ? topic : null;
  }

  Position position() {
    lock.lock();
    try {
      long end = log.logEndOffset();
      return end > sourceStart
          ? new Position(end, lastEpoch(), isInDoubt && end > log.firstOffset())
          : new Position(sourceStart, -1, false);
    } finally {
      lock.unlock();
    }
  }

  private int lastEpoch() {
    RemoteLog remote = log.remote();
    long last = log.logEndOffset() - 1;
    return log.latestEpoch() < 0
            && remote != null
            && last >= remote.startOffset()
            && last < remote.endOffset()
        ? remote.epochAt(last)
        : log.latestEpoch();
  }

  /// Whether the next fetch has to wait for the followers.
  boolean isAhead() {
    lock.lock();
    try {
      return aheadBytes > MAX_UNCOMMITTED_BYTES && !partition.isCommitted(awaitedEnd);
    } finally {
      lock.unlock();
    }
  }

  void skipTo(long offset) {
    lock.lock();
    try {
      sourceStart = Math.max(sourceStart, offset);
    } finally {
      lock.unlock();
    }
  }

  /// The broker of the source that this partition was last fetched from.
  public int sourceLeader() {
    return sourceLeader;
  }

  void noteSourceLeader(int broker) {
    sourceLeader = broker;
  }

  void noteProblem(String reason) {
    problem = reason;
  }

  /// Has the next fetch compare the last record.
  void doubt() {
    isInDoubt = true;
  }

  /// Empty unless a response may skip the marker of an open transaction.
  Optional<MarkerCheck.Gap> gapIn(Position asked, PartitionData data)
      throws IOException, HaltException {
    lock.lock();
    try {
      MirroredTopicRecord topic = copying();
      if (topic == null || !hasTransactions || asked.overlaps || !position().equals(asked)) {
        return Optional.empty();
      }
      long end = log.logEndOffset();
      FetchedBatches batches =
          FetchedBatches.of(name, LogQueries.bytes(data.records()), end, lastEpoch());
      List<ActiveProducer> open = new ArrayList<>();
      for (ActiveProducer each :
          batches.hasGaps() ? log.activeProducers() : List.<ActiveProducer>of()) {
        if (each.transactionStartOffset() >= 0
            && MarkerCheck.maySkipMarker(each.producerId(), batches.bytes(), end)) {
          open.add(each);
        }
      }
      return open.isEmpty()
          ? Optional.empty()
          : Optional.of(
              new MarkerCheck.Gap(
                  open,
                  open.stream()
                      .filter(
                          each ->
                              !MarkerCheck.continuesWithAbort(each.producerId(), batches.bytes()))
                      .toList(),
                  lagMs(topic) + completeFetchMs,
                  lowestRetentionMs));
    } finally {
      lock.unlock();
    }
  }

  /// Appends the records of a response to a fetch from `asked`.
  void take(Position asked, PartitionData data, DeferredFlushes flushes)
      throws IOException, HaltException {
    lock.lock();
    try {
      MirroredTopicRecord topic = copying();
      if (topic == null || !position().equals(asked)) {
        return;
      }
      if (topic.sinceOffset() != startedAt
          && progress.sourceEnd() > data.highWatermark()
          && progress.forwarding() == 0) {
        progress = new CopyProgress(); // The source was truncated while this topic stood still.
      }
      startedAt = topic.sinceOffset();
      progress.noteSourceEnd(data.highWatermark(), services.clock().nanos());

      long end = log.logEndOffset();
      if (asked.overlaps) {
        compareLastRecord(data, end);
        return;
      }
      if (isComparisonDue && end > sourceStart && end > log.firstOffset()) {
        isInDoubt = data.highWatermark() >= end;
        return;
      }
      isComparisonDue = false;
      isInDoubt = false;
      FetchedBatches batches =
          FetchedBatches.of(name, LogQueries.bytes(data.records()), end, lastEpoch());
      if (batches.lastEpoch() >= partition.leaderEpoch()) {
        throw new IOException(
            "the source has reached leader epoch "
                + batches.lastEpoch()
                + ", and this cluster's is not raised yet");
      }
      if (batches.hasGaps() && mayLackTombstones(topic)) {
        throw new HaltException(
            name
                + " was behind for longer than delete.retention.ms, so it may keep keys that the source has deleted. 'millrace mirror resume --truncate' copies it again; 'resume' continues anyway");
      }
      hasTransactions |= batches.hasTransactions();
      if (batches.bytes().hasRemaining()) {
        append(batches.bytes(), flushes);
      } else if (end < asked.offset && asked.offset == data.highWatermark()) {
        // The source has deleted all its records. Its next offset has to be this log's too.
        append(BatchHeader.empty(asked.offset - 1, asked.offset - 1, batches.lastEpoch()), flushes);
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void compareLastRecord(PartitionData data, long end) throws IOException, HaltException {
    ByteBuffer fetched = LogQueries.bytes(data.records());
    try (LogSlice own = log.read(end - 1, 1, end, true).orThrow()) {
      if (BatchComparison.of(fetched, LogQueries.bytes(own), end - 1, end).differing() >= 0) {
        throw HaltException.diverged(name, end - 1, end);
      }
    }
    isComparisonDue = data.highWatermark() < end;
    // The response may have had no room for the batch.
    isInDoubt = !isComparisonDue && !RecordBatches.over(fetched).next();
  }

  @GuardedBy("lock")
  private void append(ByteBuffer batches, DeferredFlushes flushes) throws IOException {
    if (partition.isCommitted(awaitedEnd)) {
      awaitedEnd = log.logEndOffset();
      aheadBytes = 0;
    }
    aheadBytes += batches.remaining();
    var _ = partition.appendMirrored(batches, flushes);
  }

  /// Whether compaction at the source may have removed tombstones and markers for records of this
  /// log.
  @GuardedBy("lock")
  private boolean mayLackTombstones(MirroredTopicRecord topic) {
    return log.config().retention().isCompacting()
        && log.logEndOffset() > log.logStartOffset()
        && lagMs(topic) > MIN_TOMBSTONE_MS
        && lagMs(topic) > deleteRetentionMs();
  }

  /// Reading a topic's settings costs too much for every fetch.
  @GuardedBy("lock")
  private long deleteRetentionMs() {
    ClusterImage image = services.image();
    if (retentionReadAt != image.offset()) {
      retentionReadAt = image.offset();
      retentionMs =
          services
              .broker()
              .node()
              .settings()
              .topic(image, partition.name().topic())
              .get(TopicKeys.DELETE_RETENTION_MS);
    }
    return retentionMs;
  }

  /// Notes a fetch without an error. A fetch session does not mention partitions without news.
  void noteFetched(long askedNanos, long now) throws IOException, InterruptedException {
    lock.lock();
    try {
      problem = "";
      progress.noteFetched(log.logEndOffset(), askedNanos, now);
      boolean isComplete = progress.lagMs(now) == 0;
      if (isComplete) {
        completeFetchMs = (now - askedNanos) / 1_000_000;
      }
      if (hasTransactions) {
        lowestRetentionMs =
            Math.min(isComplete ? Long.MAX_VALUE : lowestRetentionMs, deleteRetentionMs());
      }

    } finally {
      lock.unlock();
    }
    MirroredTopicRecord topic = copying();
    long start =
        topic == null
            ? 0
            : Math.min(
                topic.partitions().get(name.partition()).startOffset(), partition.highWatermark());
    if (start > 0 && start > log.firstOffset()) {
      deleteBefore(start);
    }
  }

  /// Notes an earlier fetch whose response left this partition out. Without it, a record that a
  /// client wrote directly to the source could be taken for a forwarded one that had failed.
  void noteEarlierFetch(long askedNanos) {
    lock.lock();
    try {
      progress.endExpectation(askedNanos);
    } finally {
      lock.unlock();
    }
  }

  /// Notes that a fetch has ended. Returns the source's end if compaction there may be why the copy
  /// does not reach it, otherwise -1.
  long noteStall(long now) {
    lock.lock();
    try {
      return progress.noteStall(log.logEndOffset(), now) && log.config().retention().isCompacting()
          ? progress.sourceEnd()
          : -1;
    } finally {
      lock.unlock();
    }
  }

  private void deleteBefore(long offset) throws IOException, InterruptedException {
    RemoteLog remote = log.futureRemote();
    if (remote != null) {
      services
          .local()
          .check(
              remote
                  .deleteBefore(
                      offset, partition.leaderEpoch(), services.clock().deadlineIn(Brokers.TIMEOUT))
                  .code(),
              "its new start offset");
    }
    log.followLogStartOffset(offset);
    partition.wakeReaders();
  }

  @GuardedBy("lock")
  private long lagMs(MirroredTopicRecord topic) {
    long seen = progress.lagMs(services.clock().nanos());
    long stored =
        Math.max(
            0,
            services.clock().wallMs()
                - services.image().mirrors().withProgress(topic).completeMs());
    return seen < 0 ? stored : Math.min(seen, stored);
  }

  /// Admits a batch for forwarding, which [#endForward] has to follow. Otherwise returns why not.
  public Optional<String> beginForward(int records) {
    lock.lock();
    try {
      MirroredTopicRecord topic = topic();
      long lagMs = progress.lagMs(services.clock().nanos());
      if (topic == null) {
        return Optional.of("its leader is changing");
      } else if (!MirrorState.MIRRORING.isOf(topic)) {
        return Optional.of("its state is " + MirrorState.of(topic).text());
      } else if (!problem.isEmpty()) {
        return Optional.of(problem);
      } else if (!partition.hasEnoughReplicas()) {
        return Optional.of("it has fewer replicas in sync than min.insync.replicas");
      } else if (lagMs < 0 || lagMs > MAX_FORWARDING_LAG_MS) {
        return Optional.of("it has not caught up with its source");
      }
      progress.beginForward(records);
      return Optional.empty();
    } finally {
      lock.unlock();
    }
  }

  public void endForward() {
    lock.lock();
    try {
      progress.endForward(services.clock().nanos());
    } finally {
      lock.unlock();
    }
  }

  public ProbedPartition probe() {
    lock.lock();
    try {
      MirroredTopicRecord topic = topic();
      return ProbedPartition.builder()
          .topicId(log.topicId())
          .partition(name.partition())
          .leaderEpoch(partition.leaderEpoch())
          .lastStableOffset(partition.lastStableOffset())
          .highWatermark(partition.highWatermark())
          .endOffset(log.logEndOffset())
          .cut(log.logEndOffset())
          .storedEnd(log.firstOffset() < log.logStartOffset() ? log.logStartOffset() : 0)
          .lastEpoch(lastEpoch())
          .mayLackTombstones(topic != null && mayLackTombstones(topic))
          .isAgreed(partition.isAgreed())
          .hasTransactions(hasTransactions)
          .sourceEnd(progress.sourceEnd())
          .lagMs(topic == null ? -1 : lagMs(topic))
          .quietMs(progress.quietMs())
          .forwarding(progress.forwarding())
          .problem(problem)
          .build();
    } finally {
      lock.unlock();
    }
  }
}
