package io.millrace.replication;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.storage.flush.Wakeups;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.Read;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.EpochEndOffset;
import java.io.IOException;
import java.util.List;

/// A partition that fetches may read at this broker, because it leads or follows it.
public sealed interface HostedPartition permits LedPartition, FollowedPartition {
  Replica replica();

  int leaderEpoch();

  /// Whether the role has ended. Another object then has it, or will have it soon.
  boolean isClosed();

  /// Whether requests must be handled as if the role had ended.
  default boolean redirectsClients() {
    return false;
  }

  /// Registers a watcher, which is notified when there is more to read and when the role ends.
  void watch(Watcher watcher);

  /// Removes a watcher that was registered by [#watch].
  void unwatch(Watcher watcher);

  default PartitionLog log() {
    return replica().log();
  }

  /// Whether another cluster assigns the offsets and leader epochs of the records.
  default boolean isMirrored() {
    return replica().isMirrored();
  }

  /// Where a leader epoch ends, for a consumer. The consumer of a mirrored partition may have read
  /// further at the source, so the last epoch has no known end, unless the log has just been
  /// truncated.
  default EpochEndOffset endOfEpoch(int epoch) {
    return isMirrored() && epoch >= Math.max(0, log().latestEpoch())
        ? new EpochEndOffset(
            epoch,
            log().logEndOffset() <= replica().mirrorCut() ? replica().mirrorCut() : Long.MAX_VALUE)
        : log().endOffsetForEpoch(epoch);
  }

  /// Where a leader epoch ends, for a follower. A mirrored leader begins no epoch of its own, so it
  /// knows none while its log is empty. As for any leader, older epochs then end where it starts.
  default EpochEndOffset endOfEpochForReplica(int epoch) {
    return isMirrored() && log().latestEpoch() < 0
        ? new EpochEndOffset(epoch, log().logEndOffset())
        : log().endOffsetForEpoch(epoch);
  }

  default TopicPartition name() {
    return log().partition();
  }

  default Uuid topicId() {
    return log().topicId();
  }

  /// The high watermark, as far as this replica knows it.
  default long highWatermark() {
    return replica().highWatermark();
  }

  /// See [Replica#lastStableOffset].
  default long lastStableOffset() {
    return replica().lastStableOffset();
  }

  /// The end offset of the records that a consumer may see.
  default long readableEnd(IsolationLevel isolation) {
    return switch (isolation) {
      case READ_UNCOMMITTED -> highWatermark();
      case READ_COMMITTED -> lastStableOffset();
    };
  }

  /// The aborted transactions that may have records from `fetchOffset` up to `upperBound`.
  default Read<List<AbortedTransaction>> abortedTransactions(long fetchOffset, long upperBound)
      throws IOException {
    return log().abortedTransactions(fetchOffset, upperBound);
  }

  /// Checks the leader epoch that a client sent (KIP-320). A client that knows none sends -1.
  default ErrorCode checkLeaderEpoch(int clientEpoch) {
    if (clientEpoch < 0 || clientEpoch == leaderEpoch()) {
      return ErrorCode.NONE;
    }
    return clientEpoch < leaderEpoch()
        ? ErrorCode.FENCED_LEADER_EPOCH
        : ErrorCode.UNKNOWN_LEADER_EPOCH;
  }

  /// Notified when a partition has more to read, has a new log start offset, or is closed.
  @FunctionalInterface
  interface Watcher {
    /// Must return quickly: it runs on the task that flushed or appended.
    void onChange();

    /// Like [#onChange], for records that followers can read.
    default void onAppend(Wakeups wakeups) {
      onChange();
    }

    /// Like [#onChange], for a higher high watermark.
    default void onCommit(Wakeups wakeups) {
      onChange();
    }
  }
}
