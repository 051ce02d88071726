package io.millrace.security.tls;

import java.nio.ByteBuffer;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/// Buffers that connections use while they write. An idle connection holds none.
final class ScratchBuffers {
  /// Space for a few TLS records, so that one write sends several.
  static final int SIZE = 128 << 10;

  private static final int MAX_KEPT = 32;

  private final ConcurrentLinkedQueue<ByteBuffer> free = new ConcurrentLinkedQueue<>();
  private final AtomicInteger count = new AtomicInteger();

  ByteBuffer take() {
    ByteBuffer buffer = free.poll();
    if (buffer == null) {
      return ByteBuffer.allocate(SIZE);
    }
    count.decrementAndGet();
    return buffer.clear();
  }

  void give(ByteBuffer buffer) {
    if (count.incrementAndGet() <= MAX_KEPT) {
      free.add(buffer);
    } else {
      count.decrementAndGet();
    }
  }
}
