package io.millrace.bench.raw;

/// The positions of fields in a record batch.
final class BatchLayout {
  static final int LENGTH = 8;
  static final int CRC = 17;

  /// The checksum covers the batch from here to its end.
  static final int ATTRIBUTES = 21;

  static final int BASE_TIMESTAMP = 27;
  static final int MAX_TIMESTAMP = 35;
  static final int BASE_SEQUENCE = 53;
  static final int RECORD_COUNT = 57;

  /// Producers put the time when a batch was due at the end of its last value, because a timestamp
  /// has only milliseconds. One byte follows that value: the number of headers.
  static final int DUE_TIME_FROM_END = Long.BYTES + 1;

  private BatchLayout() {}
}
