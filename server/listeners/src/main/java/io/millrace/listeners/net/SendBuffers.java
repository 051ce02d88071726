package io.millrace.listeners.net;

import java.nio.ByteBuffer;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;

/// Buffers outside the heap in which the parts of a response are joined for one write. A connection
/// holds one only while it sends.
final class SendBuffers {
  static final int BYTES = 256 << 10;

  /// Beyond this many slow clients, connections send from small buffers on the heap.
  private static final int MAX_BUFFERS = 32;

  private static final int HEAP_BYTES = 16 << 10;

  private final Deque<ByteBuffer> free = new ConcurrentLinkedDeque<>();
  private final AtomicInteger allocated = new AtomicInteger();

  ByteBuffer take() {
    ByteBuffer buffer = free.pollFirst();
    if (buffer != null) {
      return buffer.clear();
    }
    return allocated.getAndUpdate(count -> Math.min(count + 1, MAX_BUFFERS)) < MAX_BUFFERS
        ? ByteBuffer.allocateDirect(BYTES)
        : ByteBuffer.allocate(HEAP_BYTES);
  }

  void release(ByteBuffer buffer) {
    if (buffer.isDirect()) {
      free.addFirst(buffer);
    }
  }
}
