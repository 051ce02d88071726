package io.millrace.client.internal.produce;

import io.millrace.client.error.ClientException;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Limits the memory used by records that wait to be sent.
final class BufferMemory {
  private final Clock clock;
  private final long limit;
  private final AtomicLong used = new AtomicLong();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition released = lock.newCondition();

  private final AtomicInteger waiting = new AtomicInteger();

  BufferMemory(Clock clock, long limit) {
    this.clock = clock;
    this.limit = limit;
  }

  /// Reserves space for a record. A record larger than the whole buffer is accepted if the buffer
  /// is empty.
  boolean tryTake(long bytes) {
    while (true) {
      long before = used.get();
      if (before != 0 && before + bytes > limit) {
        return false;
      }
      if (used.compareAndSet(before, before + bytes)) {
        return true;
      }
    }
  }

  /// Waits for space and reserves it.
  void take(long bytes, Deadline deadline) {
    lock.lock();
    waiting.incrementAndGet();
    try {
      while (!tryTake(bytes)) {
        if (clock.isPast(deadline)) {
          throw full();
        }
        clock.await(lock, released, deadline);
      }
    } catch (InterruptedException e) {
      throw new ClientException.Interrupted("waiting for buffer space to send a record");
    } finally {
      waiting.decrementAndGet();
      lock.unlock();
    }
  }

  long used() {
    return used.get();
  }

  ClientException full() {
    return new ClientException.BufferFull(
        "the send buffer of %d bytes is full (bufferBytes)".formatted(limit));
  }

  void release(long bytes) {
    used.addAndGet(-bytes);
    if (waiting.get() > 0) {
      lock.lock();
      try {
        released.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }
}
