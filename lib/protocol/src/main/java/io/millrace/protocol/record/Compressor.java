package io.millrace.protocol.record;

import java.nio.ByteBuffer;

/// Compresses bytes incrementally, and holds at most one block of the codec.
///
/// Used by one thread, and closed by the caller that opened it.
sealed interface Compressor extends AutoCloseable
    permits Compressor.Storing,
        Gzip.Writer,
        Lz4Frame.Writer,
        XerialSnappy.Writer,
        Zstandard.Writer {
  /// Compresses the remaining bytes of `raw`.
  void write(ByteBuffer raw);

  /// Writes the rest and the end of the stream. Nothing may follow.
  void end();

  /// Frees the codec's off-heap memory.
  @Override
  default void close() {}

  /// Writes bytes without compression.
  final class Storing implements Compressor {
    private final CompressedOutput output;

    Storing(CompressedOutput output) {
      this.output = output;
    }

    @Override
    public void write(ByteBuffer raw) {
      output.room(raw.remaining()).put(raw);
    }

    @Override
    public void end() {}
  }
}
