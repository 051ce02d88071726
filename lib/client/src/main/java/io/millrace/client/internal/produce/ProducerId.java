package io.millrace.client.internal.produce;

/// A producer id and epoch, by which brokers detect duplicate batches (KIP-98).
record ProducerId(long id, short epoch) {
  static final ProducerId NONE = new ProducerId(-1, (short) -1);

  /// Returns the next epoch, for a partition that must restart its sequence numbers. Other
  /// partitions keep theirs, because brokers track the epoch per partition.
  ProducerId next() {
    return new ProducerId(id, (short) (epoch + 1));
  }

  boolean hasNext() {
    return epoch < Short.MAX_VALUE;
  }
}
