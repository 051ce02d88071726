package io.millrace.protocol.record;

/// The status of the bytes at a cursor's position: a batch, or the reason why they are not one.
///
/// Scans of log files that may end in a torn write branch on it, so none of these is an exception.
/// Only the framing is checked: a complete batch may still have a wrong checksum.
public enum BatchStatus {
  /// All bytes of a batch of magic 2 are there.
  COMPLETE,
  /// No byte is left.
  END,
  /// The bytes so far could be the beginning of a batch. [BatchCursor#requiredBytes] returns how
  /// many are needed to continue.
  INCOMPLETE,
  /// The length field is smaller than a header, or larger than the limit of the cursor.
  CORRUPT_SIZE,
  /// Magic 0 or 1: a message set of Kafka before 0.11.
  LEGACY_MAGIC,
  /// An unknown magic.
  UNKNOWN_MAGIC
}
