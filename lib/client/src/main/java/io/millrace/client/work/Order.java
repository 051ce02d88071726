package io.millrace.client.work;

/// Which records wait for each other.
public enum Order {
  /// Those with the same key. Records without a key wait for nobody.
  KEY,
  /// All of a partition.
  PARTITION,
  /// None.
  NONE
}
