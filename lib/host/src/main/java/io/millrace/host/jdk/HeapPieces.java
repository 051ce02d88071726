package io.millrace.host.jdk;

import java.nio.ByteBuffer;

/// Limits how much of a heap buffer is passed to one channel operation.
///
/// The JDK copies the remaining bytes of a heap buffer to direct memory, and caches that memory per
/// thread. A few large messages would exhaust direct memory.
final class HeapPieces {
  private static final int PIECE_BYTES = 256 * 1024;

  private HeapPieces() {}

  /// Sets the limit of a buffer for the next operation. The caller restores it.
  static ByteBuffer next(ByteBuffer buffer) {
    return buffer.isDirect() || buffer.remaining() <= PIECE_BYTES
        ? buffer
        : buffer.limit(buffer.position() + PIECE_BYTES);
  }
}
