package io.millrace.storage.log;

import io.millrace.storage.checkpoint.FlushPoint;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.producer.ProducerBudget;
import io.millrace.storage.producer.UndecidedTransactions;
import io.millrace.storage.segment.LeaderEpochs;
import io.millrace.storage.segment.LogSegments;
import io.millrace.storage.segment.RecentReads;

/// The values of a log that may be read without its lock. Each value is published after the writes
/// that it refers to.
///
/// A reader of committed data reads the high watermark first, then [#firstUndecidedOffset]. So it
/// sees every transaction that is undecided below that high watermark.
public interface LogView {
  LogConfig config();

  LogSegments segments();

  LeaderEpochs epochs();

  /// The offset of the first record that may be read.
  long startOffset();

  /// The offset that the next record gets.
  long endOffset();

  /// How far the log is on stable storage.
  FlushPoint flushPoint();

  /// An offset at or below the first abort marker that is not on stable storage; `Long.MAX_VALUE`
  /// without one.
  long unflushedAbort();

  /// The high watermark of the replica. Without a replica, it is the offset up to which records are
  /// acknowledged in the topic's durability mode. Retention ends there, and transaction markers
  /// below it are committed.
  long committedOffset();

  boolean hasReplica();

  /// The high watermark to keep in checkpoints: that of the replica, or that of the last checkpoint
  /// while there is no replica. It must not be above what is committed, because a follower does not
  /// truncate its log below it.
  long knownHighWatermark();

  /// The first offset of the earliest transaction that is open or whose end is not committed;
  /// [UndecidedTransactions#NONE] if there is none.
  long firstUndecidedOffset();

  /// The number of entries that count against the [ProducerBudget].
  int producerEntries();

  /// Where the log was read lately.
  RecentReads readers();
}
