package io.millrace.storage.file;

import java.nio.ByteBuffer;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A limited number of equal buffers outside the heap, which are allocated as they are needed.
public final class BufferPool {
  private final int maxBuffers;
  private final Supplier<ByteBuffer> allocator;
  private final Deque<ByteBuffer> spare = new ConcurrentLinkedDeque<>();
  private final AtomicInteger allocated = new AtomicInteger();

  public BufferPool(int maxBuffers, Supplier<ByteBuffer> allocator) {
    this.maxBuffers = maxBuffers;
    this.allocator = allocator;
  }

  /// Returns a cleared buffer; null if all are in use.
  public @Nullable ByteBuffer tryTake() {
    ByteBuffer used = spare.poll();
    if (used != null) {
      return used.clear();
    }
    try {
      return allocated.getAndUpdate(count -> Math.min(count + 1, maxBuffers)) < maxBuffers
          ? allocator.get()
          : null;
    } catch (OutOfMemoryError e) {
      allocated.set(maxBuffers); // Each further attempt would take half a second.
      return null;
    }
  }

  public void giveBack(ByteBuffer buffer) {
    spare.push(buffer);
  }

  /// Leaves the unused buffers to the garbage collector.
  void trim() {
    while (spare.poll() != null) {
      allocated.decrementAndGet();
    }
  }
}
