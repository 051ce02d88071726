package io.millrace.cluster.metadata;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.controller.CommitListener;
import io.millrace.metadata.controller.LeadershipListener;
import io.millrace.metadata.log.MetadataLog;
import io.millrace.metadata.log.Quorum;
import io.millrace.metadata.log.RecordFrame;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FollowMetadataRequest;
import io.millrace.protocol.message.FollowMetadataResponse;
import io.millrace.protocol.message.FollowMetadataResponse.FramedRecord;
import io.millrace.protocol.message.FollowMetadataResponse.MetadataBatch;
import io.millrace.protocol.message.FollowMetadataResponse.Voter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/// Serves nodes that follow the metadata log without storing it.
///
/// The newest batches are kept in memory. A follower that needs older ones gets a snapshot of the
/// image, which is never older than the batches. The snapshot is sent in parts, because a large
/// cluster's metadata does not fit into one message.
public final class MetadataFeed implements CommitListener, LeadershipListener {
  /// The number of records in memory, unless a larger snapshot is being sent. A follower that lags
  /// further gets a snapshot.
  private static final int MAX_RECORDS = 10_000;

  /// The maximum number of records in a response, however small they are.
  private static final int MAX_ANSWERED = 100_000;

  private static final int LONGEST_WAIT_MS = 1_000;
  private static final int NO_SNAPSHOT = -1;

  private final Clock clock;
  private final String clusterId;
  private final ClusterMetadata metadata;
  private final Supplier<Quorum.Description> quorum;
  private final BooleanSupplier isStale;
  private final SharedSnapshot shared;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /// The batches that were committed last, without gaps.
  @GuardedBy("lock")
  private final ArrayDeque<Batch> batches = new ArrayDeque<>();

  @GuardedBy("lock")
  private int recordCount;

  /// The offset after the last record that was committed.
  @GuardedBy("lock")
  private long endOffset;

  @GuardedBy("lock")
  private long leaderChanges;

  @GuardedBy("lock")
  private boolean isClosed;

  private record Batch(long baseOffset, int epoch, List<MetadataRecord> records) {
    long endOffset() {
      return baseOffset + records.size();
    }

    /// Two histories may use the same epoch.
    boolean hasLastOf(FollowMetadataRequest follower) {
      MetadataRecord last = records.get((int) (follower.offset() - 1 - baseOffset));
      return epoch == follower.lastEpoch()
          && (follower.lastChecksum() < 0 || follower.lastChecksum() == checksum(last));
    }

    Batch from(long offset) {
      int skipped = (int) (offset - baseOffset);
      return new Batch(offset, epoch, records.subList(skipped, records.size()));
    }
  }

  /// @param isStale whether this node misses changes although it knows the leader, because its disk
  ///   hangs. It then names no leader, so that followers turn to another voter
  public MetadataFeed(
      Host host,
      String clusterId,
      ClusterMetadata metadata,
      Supplier<Quorum.Description> quorum,
      BooleanSupplier isStale) {
    this.isStale = isStale;
    this.clock = host.clock();
    this.clusterId = clusterId;
    this.metadata = metadata;
    this.quorum = quorum;
    this.shared = new SharedSnapshot(host, metadata);
  }

  @Override
  public void onSnapshot(long offset, int epoch) {
    lock.lock();
    try {
      batches.clear();
      recordCount = 0;
      endOffset = offset + 1;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void onCommitted(long baseOffset, int epoch, List<MetadataRecord> records) {
    shared.dropUnused();
    lock.lock();
    try {
      if (baseOffset != endOffset) {
        batches.clear();
        recordCount = 0;
      }
      batches.add(new Batch(baseOffset, epoch, List.copyOf(records)));
      recordCount += records.size();
      endOffset = baseOffset + records.size();
      // Receiving a snapshot may take long, and the follower then resumes from its offset.
      int limit = Math.max(MAX_RECORDS, shared.size());
      while (recordCount > limit && batches.size() > 1) {
        recordCount -= batches.removeFirst().records().size();
      }
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void onLeading(int epoch) {
    noteLeaderChange();
  }

  @Override
  public void onNotLeading() {
    noteLeaderChange();
  }

  private void noteLeaderChange() {
    lock.lock();
    try {
      leaderChanges++;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Completes all waiting requests. Later ones do not wait.
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Returns the records that the follower lacks. If it lacks none, waits for new ones until the
  /// request's wait expires or the leader changes.
  public FollowMetadataResponse answer(FollowMetadataRequest request) throws InterruptedException {
    String theirs = request.clusterId();
    if (theirs != null && !theirs.equals(clusterId)) {
      return description().errorCode(ErrorCode.INCONSISTENT_CLUSTER_ID.code()).build();
    }
    shared.dropUnused();
    Duration wait = Duration.ofMillis(Math.clamp(request.maxWaitMs(), 0, LONGEST_WAIT_MS));
    Optional<List<Batch>> next = next(request, clock.deadlineIn(wait));
    if (next.isPresent()) {
      return log(next.get(), request);
    }
    boolean takesParts = request.snapshotPosition() >= 0;
    return takesParts ? part(request) : snapshot();
  }

  /// The batches that the follower lacks. Empty if they are not in memory.
  private Optional<List<Batch>> next(FollowMetadataRequest request, Deadline deadline)
      throws InterruptedException {
    lock.lock();
    try {
      long leaderChangesBefore = leaderChanges;
      while (request.offset() >= endOffset
          && leaderChanges == leaderChangesBefore
          && !isClosed
          && clock.await(lock, changed, deadline)) {
        // Nothing new yet.
      }
      if (request.offset() >= endOffset) {
        return Optional.of(List.of());
      }
      return from(request);
    } finally {
      lock.unlock();
    }
  }

  /// The batches from `offset` on. Empty if they are not in memory, or if the record before them
  /// differs here, as it does after a start from a backup. The follower recognizes that in the
  /// snapshot.
  ///
  /// Begins with the newest, because most followers lack only that.
  @GuardedBy("lock")
  private Optional<List<Batch>> from(FollowMetadataRequest request) {
    long offset = request.offset();
    List<Batch> found = new ArrayList<>();
    Iterator<Batch> newestFirst = batches.descendingIterator();
    long reached = endOffset;
    while (newestFirst.hasNext()) {
      Batch batch = newestFirst.next();
      boolean hasRecordBefore = batch.baseOffset() < offset;
      if (hasRecordBefore && !batch.hasLastOf(request)) {
        return Optional.empty();
      }
      if (batch.endOffset() > offset) {
        found.add(batch.from(Math.max(offset, batch.baseOffset())));
      }
      reached = batch.baseOffset();
      if (hasRecordBefore) {
        break;
      }
    }
    Collections.reverse(found);
    return reached <= offset ? Optional.of(found) : Optional.empty();
  }

  /// Whether a node that has everything up to `offset` can continue without a snapshot.
  private boolean isFollowed(long offset) {
    lock.lock();
    try {
      return batches.isEmpty()
          ? offset + 1 >= endOffset
          : offset + 1 >= batches.getFirst().baseOffset();
    } finally {
      lock.unlock();
    }
  }

  private FollowMetadataResponse log(List<Batch> batches, FollowMetadataRequest request) {
    List<MetadataBatch> framed = new ArrayList<>();
    long size = 0;
    int count = 0;
    for (Batch batch : batches) {
      List<FramedRecord> records = frame(batch.records());
      for (FramedRecord record : records) {
        size += record.frame().remaining();
      }
      count += records.size();
      if (!framed.isEmpty() && (size > request.maxBytes() || count > MAX_ANSWERED)) {
        break;
      }
      framed.add(batch(batch.baseOffset(), batch.epoch(), records));
    }
    return description().snapshotEndOffset(NO_SNAPSHOT).batches(framed).build();
  }

  /// Returns the next snapshot part that the sender of the request needs.
  private FollowMetadataResponse part(FollowMetadataRequest request) {
    // An earlier snapshot would take the follower back.
    SharedSnapshot.Made made =
        shared.get(offset -> offset + 1 >= request.offset() && isFollowed(offset));
    MetadataLog.Snapshot snapshot = made.snapshot();
    List<MetadataRecord> records = snapshot.records();
    int next = request.snapshotId() == made.id() ? request.snapshotPosition() : 0;
    List<FramedRecord> framed = new ArrayList<>();
    long size = 0;
    while (next < records.size()
        && framed.size() < MAX_ANSWERED
        && (framed.isEmpty() || size < request.maxBytes())) {
      FramedRecord record = frame(records.get(next++));
      size += record.frame().remaining();
      framed.add(record);
    }
    return description()
        .snapshotEndOffset(snapshot.offset())
        .snapshotEpoch(snapshot.epoch())
        .snapshotId(made.id())
        .snapshotSize(records.size())
        .batches(List.of(batch(0, snapshot.epoch(), framed)))
        .build();
  }

  /// A whole snapshot, for followers of older versions.
  private FollowMetadataResponse snapshot() {
    ClusterImage now = metadata.committed();
    return description()
        .snapshotEndOffset(now.offset())
        .snapshotEpoch(now.epoch())
        .batches(List.of(batch(0, now.epoch(), frame(now.toRecords()))))
        .build();
  }

  private static MetadataBatch batch(long baseOffset, int epoch, List<FramedRecord> records) {
    return MetadataBatch.builder().baseOffset(baseOffset).epoch(epoch).records(records).build();
  }

  private static List<FramedRecord> frame(List<MetadataRecord> records) {
    return records.stream().map(MetadataFeed::frame).toList();
  }

  static long checksum(MetadataRecord record) {
    CRC32C crc = new CRC32C();
    crc.update(RecordFrame.frame(record));
    return crc.getValue();
  }

  private static FramedRecord frame(MetadataRecord record) {
    return FramedRecord.builder().frame(RecordFrame.frame(record)).build();
  }

  private FollowMetadataResponse.Builder description() {
    Quorum.Description now = quorum.get();
    return FollowMetadataResponse.builder()
        .clusterId(clusterId)
        .leaderId(isStale.getAsBoolean() ? Quorum.NOBODY : now.leaderId())
        .leaderEpoch(now.leaderEpoch())
        .voters(now.voters().stream().map(MetadataFeed::voter).toList())
        .committedOffset(metadata.committed().offset())
        .snapshotEndOffset(NO_SNAPSHOT);
  }

  private static Voter voter(Quorum.Voter voter) {
    return Voter.builder().nodeId(voter.nodeId()).host(voter.host()).port(voter.port()).build();
  }
}
