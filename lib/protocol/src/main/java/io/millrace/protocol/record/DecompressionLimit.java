package io.millrace.protocol.record;

import io.millrace.protocol.message.ErrorCode;

/// The limits for decompressing the records of a batch.
///
/// They limit time rather than memory, because records are checked as they are decompressed, and
/// not kept.
///
/// @param maxBytes the limit for all records, at least 1. Exceeding it is `MESSAGE_TOO_LARGE`
/// @param maxRecordBytes the limit for one record, at least 1 (`max.decompressed.message.bytes`).
///   Exceeding it is `INVALID_RECORD`
public record DecompressionLimit(long maxBytes, int maxRecordBytes) {
  /// For data that was checked when it was appended.
  public static final DecompressionLimit UNLIMITED =
      new DecompressionLimit(Long.MAX_VALUE, Integer.MAX_VALUE);

  /// For a [RecordCursor] in a broker. It holds a whole record, in a buffer that doubles as it
  /// grows.
  public static final DecompressionLimit WITHIN_HEAP =
      new DecompressionLimit(
          Long.MAX_VALUE, Math.clamp(Runtime.getRuntime().maxMemory() / 16, 1, 1 << 30));

  public DecompressionLimit {
    if (maxBytes < 1) {
      throw new IllegalArgumentException("maxBytes " + maxBytes + " is below 1");
    }
    if (maxRecordBytes < 1) {
      throw new IllegalArgumentException("maxRecordBytes " + maxRecordBytes + " is below 1");
    }
  }

  /// Limits the size of all records, but not that of one.
  public static DecompressionLimit ofBytes(long maxBytes) {
    return new DecompressionLimit(maxBytes, Integer.MAX_VALUE);
  }

  /// The error for a batch whose records, compressed to this many bytes, exceed [#maxBytes].
  InvalidBatchException exceededBy(int compressedBytes) {
    return new InvalidBatchException(
        ErrorCode.MESSAGE_TOO_LARGE,
        "the "
            + compressedBytes
            + " compressed bytes of the batch decompress to more than the "
            + maxBytes
            + " that are allowed");
  }

  static String describeRecordLimit(int maxRecordBytes) {
    return "; the largest allowed is "
        + maxRecordBytes
        + (maxRecordBytes == WITHIN_HEAP.maxRecordBytes
            ? ", a sixteenth of the broker's heap (--heap)"
            : "");
  }
}
