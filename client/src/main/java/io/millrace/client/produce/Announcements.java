package io.millrace.client.produce;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// Reports the results of records to their senders, outside the locks of the queues. A flush waits
/// for these reports, too: the program may exit after it, which would cut off the handling of its
/// receipts.
final class Announcements {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();

  /// Who is telling something, each by a number of its own.
  @GuardedBy("lock")
  private final Map<Long, Thread> running = new LinkedHashMap<>();

  @GuardedBy("lock")
  private long count;

  /// Makes a change, and runs the news that it has.
  void of(Supplier<List<Runnable>> change) {
    long number = begin();
    try {
      change.get().forEach(Runnable::run);
    } finally {
      end(number);
    }
  }

  private long begin() {
    lock.lock();
    try {
      running.put(++count, Thread.currentThread());
      return count;
    } finally {
      lock.unlock();
    }
  }

  private void end(long number) {
    lock.lock();
    try {
      running.remove(number);
      ended.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Waits until everybody has been told what is known by now. Returns at once for somebody who is
  /// being told, as others may do the same.
  void await() {
    lock.lock();
    try {
      if (running.containsValue(Thread.currentThread())) {
        return;
      }
      long last = count;
      while (running.keySet().stream().anyMatch(number -> number <= last)) {
        // As for the receipts. An interrupted program has to end its producer, too.
        ended.awaitUninterruptibly();
      }
    } finally {
      lock.unlock();
    }
  }
}
