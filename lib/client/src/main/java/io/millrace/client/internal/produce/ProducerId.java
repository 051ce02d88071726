package io.millrace.client.internal.produce;

/// By what the cluster knows a producer, and recognises a batch that comes again (KIP-98).
record ProducerId(long id, short epoch) {
  static final ProducerId NONE = new ProducerId(-1, (short) -1);

  /// For a partition that has to restart its sequence numbers. Other partitions keep their epoch,
  /// since each compares for itself.
  ProducerId next() {
    return new ProducerId(id, (short) (epoch + 1));
  }

  boolean hasNext() {
    return epoch < Short.MAX_VALUE;
  }
}
