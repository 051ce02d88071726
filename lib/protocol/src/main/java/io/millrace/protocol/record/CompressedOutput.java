package io.millrace.protocol.record;

import io.millrace.protocol.message.ErrorCode;
import java.nio.ByteBuffer;

/// The output of a [Compressor]: a heap buffer that grows up to a limit.
final class CompressedOutput {
  private final int maxBytes;
  private ByteBuffer bytes;

  CompressedOutput(int initialBytes, int maxBytes) {
    this.bytes = ByteBuffer.allocate(initialBytes);
    this.maxBytes = maxBytes;
  }

  /// The buffer, with space for at least `count` bytes after its position.
  ///
  /// @throws InvalidBatchException `MESSAGE_TOO_LARGE` if the output is already above the limit
  ByteBuffer room(int count) {
    checkSize();
    bytes = Growth.withRoom(bytes, count);
    return bytes;
  }

  /// The whole output. The caller owns the buffer.
  ByteBuffer end() {
    checkSize();
    return bytes.flip();
  }

  private void checkSize() {
    if (bytes.position() > maxBytes) {
      throw new InvalidBatchException(
          ErrorCode.MESSAGE_TOO_LARGE,
          "the batch has more than the "
              + maxBytes
              + " bytes of max.message.bytes as the topic's compression.type stores it");
    }
  }
}
