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

/// Completes the futures of records outside the queues' locks. A flush also waits for these
/// completions, because the application may exit afterwards and cut its callbacks short.
final class Completions {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();

  /// The threads that are completing futures, by ticket number.
  @GuardedBy("lock")
  private final Map<Long, Thread> running = new LinkedHashMap<>();

  @GuardedBy("lock")
  private long count;

  /// Applies a change, and then runs the completions that it returns.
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

  /// Waits for all completions that have started so far. Returns immediately when called from a
  /// completion, because two of them could wait for each other.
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

  /// Ignores interrupts, because an interrupted application must still close its producer.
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
