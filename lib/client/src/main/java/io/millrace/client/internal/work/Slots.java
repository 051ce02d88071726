package io.millrace.client.internal.work;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// A fair semaphore that limits the number of concurrent handler calls.
final class Slots {
  private final ReentrantLock lock = new ReentrantLock(true);
  private final Condition freed = lock.newCondition();

  @GuardedBy("lock")
  private int free;

  Slots(int count) {
    this.free = count;
  }

  void take() throws InterruptedException {
    lock.lock();
    try {
      while (free == 0) {
        freed.await();
      }
      free--;
    } finally {
      lock.unlock();
    }
  }

  /// For tasks that release their slot unconditionally.
  void takeUninterruptibly() {
    lock.lock();
    try {
      while (free == 0) {
        freed.awaitUninterruptibly();
      }
      free--;
    } finally {
      lock.unlock();
    }
  }

  /// Yields to waiting handlers, which a lane that is never empty would otherwise starve.
  void giveWay() {
    lock.lock();
    try {
      if (free == 0 && lock.hasWaiters(freed)) {
        free++;
        freed.signal();
        do {
          freed.awaitUninterruptibly();
        } while (free == 0);
        free--;
      }
    } finally {
      lock.unlock();
    }
  }

  void release() {
    lock.lock();
    try {
      free++;
      freed.signal();
    } finally {
      lock.unlock();
    }
  }
}
