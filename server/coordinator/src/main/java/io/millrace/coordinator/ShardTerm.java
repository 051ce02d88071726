package io.millrace.coordinator;

import io.millrace.host.Deadline;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.replication.LedPartition;

/// Tracks whether a shard's decisions are committed.
///
/// A failed append leaves decisions that are not in the log. The next shard of the same leadership
/// reuses their offsets for other records, so a commit of those offsets says nothing about the lost
/// decisions.
final class ShardTerm {
  private final LedPartition partition;

  /// The log end offset when the shard failed. Decisions from this offset on are lost.
  private volatile long lostFrom = Long.MAX_VALUE;

  ShardTerm(LedPartition partition) {
    this.partition = partition;
  }

  String name() {
    return partition.name().toString();
  }

  /// Marks the shard as failed. Must be called before the next shard appends.
  void fail(long writtenTo) {
    lostFrom = writtenTo;
  }

  /// Whether everything below `endOffset` is committed.
  boolean isCommitted(long endOffset) {
    return partition.isCommitted(endOffset) && endOffset <= lostFrom;
  }

  /// Like [LedPartition#awaitCommitted], but also returns `NOT_LEADER_OR_FOLLOWER` if the decided
  /// records were lost.
  ErrorCode awaitCommitted(long endOffset, Deadline deadline) throws InterruptedException {
    ErrorCode outcome = partition.awaitCommitted(endOffset, deadline);
    return outcome == ErrorCode.NONE && endOffset > lostFrom
        ? ErrorCode.NOT_LEADER_OR_FOLLOWER
        : outcome;
  }
}
