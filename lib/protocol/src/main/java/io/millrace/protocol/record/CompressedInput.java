package io.millrace.protocol.record;

import java.nio.ByteBuffer;

/// Compressed bytes that a codec decompresses incrementally.
sealed interface CompressedInput extends AutoCloseable
    permits CompressedInput.Stored, Gzip, Lz4Frame, XerialSnappy, Zstandard {
  /// Writes at least one byte into `target`, which must have space for it, or returns false at the
  /// end.
  ///
  /// @throws CorruptStreamException if the codec cannot decompress the bytes
  boolean read(ByteBuffer target) throws CorruptStreamException;

  /// Frees the codec's off-heap memory.
  @Override
  default void close() {}

  /// The codec cannot decompress the bytes.
  final class CorruptStreamException extends Exception {
    private static final long serialVersionUID = 1L;

    CorruptStreamException(String message) {
      super(message, null, false, false);
    }
  }

  /// Bytes that are not compressed.
  final class Stored implements CompressedInput {
    private final ByteBuffer bytes;

    Stored(ByteBuffer bytes) {
      this.bytes = bytes.duplicate();
    }

    @Override
    public boolean read(ByteBuffer target) {
      int count = Math.min(bytes.remaining(), target.remaining());
      target.put(bytes.slice(bytes.position(), count));
      bytes.position(bytes.position() + count);
      return count > 0;
    }
  }
}
