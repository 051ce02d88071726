package io.millrace.client.internal.produce;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.internal.observe.CallbackScope;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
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
      List<Runnable> news = change.get();
      if (!news.isEmpty()) {
        CallbackScope.run(() -> news.forEach(Runnable::run));
      }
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
  void await(Clock clock, Deadline deadline) {
    long last;
    lock.lock();
    try {
      if (running.containsValue(Thread.currentThread())) {
        return;
      }
      last = count;
    } finally {
      lock.unlock();
    }
    awaitUntil(() -> haveEnded(last), clock, deadline);
  }

  /// Waits until a receipt is complete, or until the deadline.
  void await(CompletableFuture<?> receipt, Clock clock, Deadline deadline) {
    if (!receipt.isDone()) {
      var unused = receipt.whenComplete((stored, failure) -> wake());
      awaitUntil(receipt::isDone, clock, deadline);
    }
  }

  private void wake() {
    lock.lock();
    try {
      ended.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private boolean haveEnded(long last) {
    lock.lock();
    try {
      return running.keySet().stream().noneMatch(number -> number <= last);
    } finally {
      lock.unlock();
    }
  }

  /// An interrupt does not end the wait: an interrupted program has to end its producer, too.
  private void awaitUntil(BooleanSupplier isOver, Clock clock, Deadline deadline) {
    boolean isInterrupted = false;
    lock.lock();
    try {
      while (!isOver.getAsBoolean() && !clock.isPast(deadline)) {
        try {
          clock.await(lock, ended, deadline);
        } catch (InterruptedException e) {
          isInterrupted = true;
        }
      }
    } finally {
      lock.unlock();
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
