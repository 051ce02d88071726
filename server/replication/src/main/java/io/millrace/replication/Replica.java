package io.millrace.replication;

import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The replica of a partition that this broker hosts: its log and its high watermark.
///
/// A replica exists as long as its log is hosted. Its role changes: it leads ([LedPartition]),
/// follows ([FollowedPartition]), or is idle while the partition has no leader. Only the current
/// role changes the high watermark, under its own lock. Any task may read it. The checkpoint of the
/// log keeps the high watermark, so that a restarted broker knows which records it must not
/// truncate.
public final class Replica {
  private final PartitionLog log;

  /// Whether a follower reports only flushed records, whatever its own durability: as the copy of a
  /// move, or because its last leader was in mode `fsync`. This broker may learn of a new setting
  /// later, or have another `log.durability`.
  volatile boolean mustFlush;

  private volatile long highWatermark;
  private volatile Throttled throttled = Throttled.NEVER;
  private volatile boolean isBalancing;

  private volatile boolean hasFollowed;
  private volatile @Nullable Origin origin;
  private volatile boolean isMirrored;
  private volatile long mirrorCut = -1;

  /// The end of the records that were acknowledged before their commit (`acks=1`).
  private final AtomicLong acknowledgedEnd = new AtomicLong();

  /// Held while a follower raises the log start offset, and while that is noted as durable.
  private final ReentrantLock starting = new ReentrantLock();

  /// The log start offset before the leader deleted records, until a checkpoint has the new one.
  private volatile long checkpointedStart = Long.MAX_VALUE;

  /// The roles in which the [ReplicationThrottle] of this broker applies to the partition (KIP-73).
  public record Throttled(boolean asLeader, boolean asFollower) {
    static final Throttled NEVER = new Throttled(false, false);
  }

  public Replica(PartitionLog log) {
    this.log = log;
    this.highWatermark = log.checkpointedHighWatermark();
    log.setHighWatermark(this::highWatermark);
    log.noteCommitted(highWatermark);
  }

  public PartitionLog log() {
    return log;
  }

  /// The offset after the last record that is known to be committed.
  public long highWatermark() {
    return highWatermark;
  }

  /// The last stable offset (KIP-98). Every transaction below it has ended, and its marker is
  /// committed. It is the high watermark, unless a transaction is undecided.
  public long lastStableOffset() {
    // The high watermark is read first, so that every transaction that is undecided below it is
    // seen.
    long committed = highWatermark;
    return Math.min(committed, log.firstUnstableOffset());
  }

  void noteAcknowledged(long endOffset) {
    acknowledgedEnd.accumulateAndGet(endOffset, Math::max);
  }

  /// Whether this replica has acknowledged records that no other one may have.
  public boolean hasAcknowledgedUncommitted() {
    return acknowledgedEnd.get() > highWatermark;
  }

  /// Returns this replica with its log in another directory. It has no role meanwhile.
  public Replica movedTo(PartitionLog moved) {
    Replica next = new Replica(moved);
    next.throttle(throttled);
    next.noteAcknowledged(acknowledgedEnd.get());
    return next;
  }

  public void throttle(Throttled roles) {
    throttled = roles;
  }

  /// Sets whether this replica is being copied here under the balancer's throttle.
  public void setBalancing(boolean isBalancing) {
    this.isBalancing = isBalancing;
  }

  boolean isBalancing() {
    return isBalancing;
  }

  /// Sets whether another cluster assigns the offsets. That changes only with the leader epoch.
  ///
  /// @param cut see [#mirrorCut]
  public void setMirrored(boolean isMirrored, long cut) {
    this.mirrorCut = cut;
    this.isMirrored = isMirrored;
  }

  /// The offset at which a mirror has last cut off committed records; -1 if it has not.
  public long mirrorCut() {
    return mirrorCut;
  }

  boolean isMirrored() {
    return isMirrored;
  }

  public Throttled throttled() {
    return throttled;
  }

  /// Raises the high watermark. Returns false if it was already there. After a rise, the caller
  /// notifies the log with [#noteRaised].
  boolean raise(long offset) {
    if (offset <= highWatermark) {
      return false;
    }
    highWatermark = offset;
    return true;
  }

  /// Notifies the log of the new high watermark, which decides the transactions that ended below
  /// it. The caller must not hold a role's lock.
  void noteRaised() {
    log.noteCommitted(highWatermark);
  }

  /// Truncates the log at `offset`, and lowers the high watermark to it. Called by the role, or
  /// while there is none.
  public void truncateTo(long offset) throws IOException {
    if (highWatermark > offset) {
      highWatermark = offset;
    }
    log.truncateTo(offset);
    // The log ends earlier if `offset` is inside a batch, or after a gap.
    highWatermark = Math.min(highWatermark, log.logEndOffset());
    acknowledgedEnd.accumulateAndGet(log.logEndOffset(), Math::min);
  }

  /// Deletes all records and continues the log at `offset`. All records below it are committed.
  /// Called by the role, or while there is none.
  public void resetTo(long offset) throws IOException {
    resetTo(offset, Optional.empty());
  }

  /// The same, with a snapshot of the producers as of `offset`.
  public void resetTo(long offset, Optional<ByteBuffer> producers) throws IOException {
    if (highWatermark > offset) {
      // Set first, because the truncation's checkpoint stores it. With the old value, records
      // replicated since would count as committed after a crash.
      highWatermark = offset;
    }
    log.restartAt(offset, producers);
    acknowledgedEnd.set(0);
    highWatermark = offset;
  }

  /// Something that may raise the log start offset.
  public interface StartChange<E extends Exception> {
    void run() throws E;
  }

  /// Runs a change. A follower reports its new start only after a checkpoint.
  public <E extends Exception> void raiseStart(StartChange<E> change) throws E {
    starting.lock();
    long start = log.logStartOffset();
    long checkpointed = checkpointedStart;
    try {
      checkpointedStart = durableStart();
      change.run();
    } finally {
      if (log.logStartOffset() == start) {
        checkpointedStart = checkpointed;
      }
      starting.unlock();
    }
  }

  /// The log start offset that a follower may report. After that report, the leader may promise
  /// that the deleted records cannot reappear.
  long durableStart() {
    // In this order, so that a new start is never seen without its mark.
    long start = log.logStartOffset();
    return Math.min(start, checkpointedStart);
  }

  boolean needsCheckpoint() {
    return checkpointedStart != Long.MAX_VALUE;
  }

  /// @param start the log start offset before the checkpoint began
  void noteCheckpointed(long start) {
    starting.lock();
    try {
      checkpointedStart = start >= log.logStartOffset() ? Long.MAX_VALUE : start;
    } finally {
      starting.unlock();
    }
  }

  /// The leader's log that an empty replica has begun to copy.
  ///
  /// @param purgedOffset how far that log was purged. It stays while a replica is out of sync
  record Origin(int leader, long purgedOffset) {}

  /// Null if the log is older than this process.
  @Nullable Origin origin() {
    return origin;
  }

  void noteOrigin(Origin copied) {
    origin = copied;
  }

  void noteFollowing() {
    hasFollowed = true;
  }

  /// Whether another broker may have led the partition just before `registration` made this one the
  /// leader. That is impossible if the partition is new or has only one replica.
  boolean isTakenOver(PartitionRegistration registration) {
    return hasFollowed
        || (registration.leaderEpoch() > PartitionRegistration.FIRST_LEADER_EPOCH
            && registration.replicas().size() > 1);
  }
}
