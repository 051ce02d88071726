package io.millrace.listeners.net;

import java.nio.ByteBuffer;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Large read buffers, which take several produce requests with one read. A connection holds one
/// only while it has bytes in it.
final class ReadBuffers {
  static final int BYTES = 512 * 1024;

  private static final int MAX_BUFFERS = 48;

  private final ConcurrentLinkedDeque<ByteBuffer> spare = new ConcurrentLinkedDeque<>();
  private final AtomicInteger allocated = new AtomicInteger();

  /// A cleared buffer of [#BYTES]; null if all are in use.
  @Nullable ByteBuffer tryTake() {
    ByteBuffer used = spare.poll();
    if (used != null) {
      return used.clear();
    }
    try {
      return allocated.getAndUpdate(count -> Math.min(count + 1, MAX_BUFFERS)) < MAX_BUFFERS
          ? ByteBuffer.allocateDirect(BYTES)
          : null;
    } catch (OutOfMemoryError e) {
      allocated.set(MAX_BUFFERS); // Each further attempt would take half a second.
      return null;
    }
  }

  void giveBack(ByteBuffer buffer) {
    spare.push(buffer);
  }
}
