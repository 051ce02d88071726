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
}
