package io.millrace.storage.file;

import io.millrace.storage.log.PartitionLog;

/// When a record of a partition counts as stored.
public enum Durability {
  /// The record is on stable storage. Every append is flushed by the flusher's group commit, so
  /// that [PartitionLog#flushedOffset] soon reaches [PartitionLog#logEndOffset].
  FSYNC,
  /// The record is in the page cache of every in-sync replica, as in Kafka. Logs are flushed when a
  /// segment is rolled, by `flush.messages` and `flush.ms`, and at a clean shutdown.
  REPLICATED
}
