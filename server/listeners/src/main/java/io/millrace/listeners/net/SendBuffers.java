package io.millrace.listeners.net;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.storage.file.BufferPool;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/// Buffers outside the heap in which the parts of a response are joined for one write. A connection
/// holds one only while it sends. Also the bounds of the heap that unsent responses take.
final class SendBuffers {
  static final int BYTES = 256 << 10;

  /// Beyond this many slow clients, connections send from small buffers on the heap.
  private static final int MAX_BUFFERS = 32;

  private static final Duration POLL = Duration.ofMillis(5);

  private static final int MAX_HEAP_BYTES = 16 << 10;
  private static final int MIN_HEAP_BYTES = 4 << 10;

  private final BufferPool pool =
      new BufferPool(MAX_BUFFERS, () -> ByteBuffer.allocateDirect(BYTES));

  private final LargeResponses large;
  private final LargeResponses held;
  private final long maxLargeBytes;
  private final AtomicLong owedBytes = new AtomicLong();

  /// Held by the first of the requests that wait for room.
  private final ReentrantLock line = new ReentrantLock(true);

  private volatile long maxOwedBytes = ResponseQueue.MAX_OWED_BYTES;

  /// The objects of a response take about twice its bytes again.
  SendBuffers() {
    this(Runtime.getRuntime().maxMemory() / 16);
  }

  SendBuffers(long maxLargeBytes) {
    this.maxLargeBytes = maxLargeBytes;
    large = new LargeResponses(maxLargeBytes);
    held = new LargeResponses(maxLargeBytes);
  }

  /// Whether a connection whose waiting replies take so much heap has to wait for them. All shares
  /// together may exceed the budget, since they were larger while fewer were connected.
  boolean exceedsShare(long heapBytes) {
    return heapBytes > maxOwedBytes || (heapBytes > 0 && owedBytes.get() > 2 * maxLargeBytes);
  }

  /// Whether a request may be handled whose reply may take so much heap while it waits. Each
  /// connection can have a small one.
  boolean hasRoomFor(long heapBytes) {
    return heapBytes < minLargeBytes() || hasRoom();
  }

  private boolean hasRoom() {
    return owedBytes.get() <= 4 * maxLargeBytes;
  }

  /// Whether a large reply needs no [#awaitRoom]. It does not pass those that wait.
  boolean hasRoomAtOnce() {
    return hasRoom() && !line.isLocked();
  }

  /// Waits in turn until there is room, and counts the bytes as owed. Returns false, and counts
  /// nothing, at the deadline.
  boolean awaitRoom(long heapBytes, Clock clock, Deadline deadline) throws InterruptedException {
    line.lock();
    try {
      while (!hasRoom()) {
        if (clock.isPast(deadline)) {
          return false;
        }
        clock.sleep(POLL); // A signal would cost every response a lock.
      }
      addOwed(heapBytes);
      return true;
    } finally {
      line.unlock();
    }
  }

  void addOwed(long bytes) {
    owedBytes.addAndGet(bytes);
  }

  /// Divides the heap for waiting replies again. Without pipelining, a connection needs only one.
  void shareAmong(int connections) {
    maxOwedBytes =
        Math.min(ResponseQueue.MAX_OWED_BYTES, 2 * maxLargeBytes / Math.max(1, connections));
  }

  /// The size from which a response counts as large. It falls in a crowd, so that the smaller ones
  /// of all connections fit into the heap.
  long minLargeBytes() {
    return Math.min(LargeResponses.MIN_BYTES, maxOwedBytes);
  }

  LargeResponses large() {
    return large;
  }

  /// The responses whose records count against another budget, such as that of share groups.
  LargeResponses held() {
    return held;
  }

  /// Leaves most of that budget to the clients that read their responses.
  void limitHeldBy(long budgetBytes) {
    held.setLimit(Math.min(maxLargeBytes, budgetBytes / 4));
  }

  ByteBuffer take() {
    ByteBuffer pooled = pool.tryTake();
    return pooled != null
        ? pooled
        : ByteBuffer.allocate(Math.clamp(maxOwedBytes, MIN_HEAP_BYTES, MAX_HEAP_BYTES));
  }

  void release(ByteBuffer buffer) {
    if (buffer.isDirect()) {
      pool.giveBack(buffer);
    }
  }
}
