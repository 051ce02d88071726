package io.millrace.security.tls;

import java.nio.ByteBuffer;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;

/// Buffers that connections use while they write. An idle connection holds none. Thousands may wait
/// for their peers or for a disk, so only some get large ones.
final class ScratchBuffers {
  /// Space for nine TLS records, so that a response's piece of 256 KB takes two writes.
  static final int SIZE = 152 << 10;

  private static final int MAX_LARGE = 54;

  private final ConcurrentLinkedQueue<ByteBuffer> free = new ConcurrentLinkedQueue<>();
  private final Semaphore unallocated = new Semaphore(MAX_LARGE);

  /// Returns a large buffer, or else one of `minBytes`.
  ByteBuffer take(int minBytes) {
    ByteBuffer buffer = free.poll();
    return buffer != null
        ? buffer.clear()
        : ByteBuffer.allocate(unallocated.tryAcquire() ? SIZE : minBytes);
  }

  void give(ByteBuffer buffer) {
    if (buffer.capacity() == SIZE) {
      free.add(buffer);
    }
  }
}
