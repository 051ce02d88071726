package io.millrace.protocol.record;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.locks.ReentrantLock;

/// A pool of small, short-lived off-heap buffers for codecs. They are reused because garbage
/// collection frees such memory late.
final class ScratchMemory {
  static final int BYTES = 64 << 10;
  private static final int MAX_KEPT = 64;
  private static final ReentrantLock LOCK = new ReentrantLock();

  @GuardedBy("LOCK")
  private static final ArrayDeque<ByteBuffer> KEPT = new ArrayDeque<>();

  private ScratchMemory() {}

  /// Returns an empty buffer of [#BYTES] for the caller's exclusive use.
  static ByteBuffer take() {
    LOCK.lock();
    try {
      ByteBuffer kept = KEPT.pollLast();
      if (kept != null) {
        return kept.clear();
      }
    } finally {
      LOCK.unlock();
    }
    return ByteBuffer.allocateDirect(BYTES);
  }

  /// Returns a buffer to the pool. The caller must not use it afterwards.
  static void giveBack(ByteBuffer buffer) {
    LOCK.lock();
    try {
      if (KEPT.size() < MAX_KEPT) {
        KEPT.addLast(buffer);
      }
    } finally {
      LOCK.unlock();
    }
  }
}
