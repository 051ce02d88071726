package io.millrace.protocol.record;

import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.CompressedInput.CorruptStreamException;
import java.nio.ByteBuffer;

/// A stream of decompressed bytes, which throws an exception before it exceeds its limit.
///
/// Whatever size the compressed bytes declare, it only needs memory for the requested bytes and one
/// codec block. Used by one thread, and closed by the caller that opened it.
public final class Decompressor implements AutoCloseable {
  private static final int FIRST_READ_BYTES = 4 << 10;

  private final Compression compression;
  private final CompressedInput input;
  private final int compressedBytes;
  private final DecompressionLimit limit;
  private long producedBytes;

  Decompressor(
      Compression compression,
      CompressedInput input,
      int compressedBytes,
      DecompressionLimit limit) {
    this.compression = compression;
    this.input = input;
    this.compressedBytes = compressedBytes;
    this.limit = limit;
  }

  /// Reads bytes into `target`, which must have space. Returns their number, or -1 at the end.
  ///
  /// @throws InvalidBatchException `MESSAGE_TOO_LARGE` beyond the limit, `INVALID_RECORD` if the
  ///   bytes cannot be decompressed. That is not `CORRUPT_MESSAGE`, which clients would retry with
  ///   the same bytes
  public int read(ByteBuffer target) {
    int start = target.position();
    int end = target.limit();
    // Asks for one byte more than allowed, to see whether the stream ends at the limit.
    long allowed = limit.maxBytes() - producedBytes;
    if (allowed < end - start) {
      target.limit(start + (int) allowed + 1);
    }
    try {
      if (!input.read(target)) {
        return -1;
      }
    } catch (CorruptStreamException e) {
      throw new InvalidBatchException(
          ErrorCode.INVALID_RECORD,
          "the batch cannot be decompressed as "
              + compression.configName()
              + ": "
              + e.getMessage());
    } finally {
      target.limit(end);
    }
    int count = target.position() - start;
    producedBytes += count;
    if (producedBytes > limit.maxBytes()) {
      throw limit.exceededBy(compressedBytes);
    }
    return count;
  }

  ByteBuffer readAll() {
    ByteBuffer all =
        ByteBuffer.allocate(Math.clamp(2L * compressedBytes, FIRST_READ_BYTES, 1 << 20));
    while (read(all) >= 0) {
      if (!all.hasRemaining()) {
        all = Growth.withRoom(all, 1);
      }
    }
    return all.flip();
  }

  /// Frees the codec's off-heap memory.
  @Override
  public void close() {
    input.close();
  }
}
