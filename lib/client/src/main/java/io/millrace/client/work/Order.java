package io.millrace.client.work;

/// Which records are handled in order, one after the other.
public enum Order {
  /// Records with the same key. Records without a key are unordered.
  KEY,
  /// All records of a partition.
  PARTITION,
  /// No ordering.
  NONE
}
