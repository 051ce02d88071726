package io.millrace.s3;

import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.function.IntConsumer;

/// Reads the remaining bytes of a buffer without moving its position.
///
/// It yields now and then. Hashing or sending a large object takes tens of milliseconds, and a
/// virtual thread would keep request handlers off its carrier for that long.
final class BufferStream extends InputStream {
  private static final int YIELD_BYTES = 128 * 1024;

  private final ByteBuffer bytes;
  private final IntConsumer progress;
  private int sinceYield;

  BufferStream(ByteBuffer bytes, IntConsumer progress) {
    this.progress = progress;
    this.bytes = bytes.duplicate();
  }

  @Override
  public int read() {
    return bytes.hasRemaining() ? bytes.get() & 0xff : -1;
  }

  @Override
  @SuppressWarnings("ThreadPriorityCheck") // virtual threads are not preempted
  public int read(byte[] target, int offset, int length) {
    if (length > 0 && !bytes.hasRemaining()) {
      return -1;
    }
    int count = Math.min(length, bytes.remaining());
    bytes.get(target, offset, count);
    progress.accept(count);
    sinceYield += count;
    if (sinceYield >= YIELD_BYTES) {
      sinceYield = 0;
      Thread.yield();
    }
    return count;
  }
}
