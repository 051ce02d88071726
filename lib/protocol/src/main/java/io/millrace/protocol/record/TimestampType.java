package io.millrace.protocol.record;

/// The clock that the timestamps of a batch come from (attribute bit 3, KIP-32).
public enum TimestampType {
  /// Each record has the time that its producer gave it.
  CREATE_TIME,
  /// Every record has the maximum timestamp of the batch, which the broker has set.
  LOG_APPEND_TIME
}
