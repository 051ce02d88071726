package io.millrace.client.internal.work;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Limits how many handlers run at a time. The handler that has waited longest runs next.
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

  /// For a task that gives its slot back in any case.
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

  /// Lets the handlers that wait run first. A lane that is never empty would starve them otherwise.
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
