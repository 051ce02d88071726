package io.millrace.scenarios.oracle;

/// The reasons for which an audit accepts a record that is missing, or is there wrongly. An excuse
/// covers single records, never a topic or an audit. [ExcusesTest] plants a bug beside each.
public enum Excuse {
  /// An operator has tried to trim the partition beyond the record.
  TRIM,
  /// A replica had the record only in the store when tiering was turned off.
  END_OF_TIERING,
  /// The record is older than `retention.ms`.
  RETENTION_TIME,
  /// The later records of the partition may fill `retention.bytes`.
  RETENTION_SIZE,
  /// The topic is compacted, and has a later record with that key.
  COMPACTION,
  /// The same, but the later record is gone too, with an excuse of its own.
  REMOVED_SUCCESSOR,
  /// The record is a tombstone in a compacted topic, and older than `delete.retention.ms`.
  EXPIRED_TOMBSTONE,
  /// A mirror has kept a value whose tombstone it never received, because the source had an excuse
  /// for removing it.
  MISSED_TOMBSTONE,
  /// The product has reported the record's offset as lost.
  REPORTED_LOSS,
  /// The marker of the record's transaction may have been at an offset that is reported as lost.
  LOST_MARKER,
  /// The record was acknowledged after the time of a restore, or of disks that were put back.
  AFTER_REWIND,
  /// A restore has said that the topic's uploads had stopped, and the record or its marker is
  /// outside the uploaded offsets.
  NOT_UPLOADED,
  /// A restore to a time has warned of compaction, and the record's key was written after that
  /// time.
  COMPACTED_BEFORE_RESTORE,
  /// A table or a mirror has a record twice, or a topic has it late, and its first offset is
  /// reported as lost. The log then takes the producer's retry for a new record.
  RETRY_AFTER_LOSS,
  /// A table has passed the record after `backup skip-lost` had named it. Its object has returned
  /// since.
  GIVEN_UP,
  /// A record between two rows may be deleted, and the table counts one more missed offset for it.
  COUNTED_BY_TABLE,
  /// A group reads the record again, because its last commit is reported as lost.
  LOST_COMMIT,
  /// A restore has said that this group reads this topic from its start, or that a table reads this
  /// record again.
  RESET_BY_RESTORE,
  /// The record of a schema is reported as lost.
  LOST_SCHEMA,
  /// A job was sent before its share group began, and may be deleted.
  BEFORE_QUEUE_START,
  /// A job may be deleted, and a broker has warned that the share group skips its offset.
  NAMED_BY_QUEUE,
  /// A job may be deleted, and the status of the share group counts one more skipped offset for it.
  /// A leader may crash while it holds a warning back, but the count is stored.
  COUNTED_BY_QUEUE,
  /// A rejected job has no dead letter and was delivered again, because the record of the rejection
  /// is reported as lost.
  LOST_REJECTION,
  /// A job comes again, because the record of its acceptance or rejection is reported as lost, or
  /// the copy that replaced that record when the state topic was pruned.
  LOST_ACCEPTANCE,
  /// The dead letter of a job may have been at an offset that is reported as lost.
  LOST_DEAD_LETTER
}
