package io.millrace.client.internal.produce;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.internal.observe.CallbackScope;
import io.millrace.client.internal.observe.Events;
import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.StopSignal;
import java.time.Duration;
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
  private static final int BLOCKED_AFTER_SECONDS = 5;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();

  /// The threads that are completing futures, by ticket number.
  @GuardedBy("lock")
  private final Map<Long, Thread> running = new LinkedHashMap<>();

  @GuardedBy("lock")
  private long count;

  /// Whether a completion has been running for too long.
  private volatile boolean isBlocked;

  boolean isBlocked() {
    return isBlocked;
  }

  /// Reports completions that do not return, until `stop` is given. It needs its own task, because
  /// every other task of the producer runs callbacks.
  void watch(StopSignal stop, Events events) throws InterruptedException {
    long previous = 0;
    long seconds = 0;
    while (!stop.await(Duration.ofSeconds(1))) {
      long oldest = oldest();
      seconds = oldest != 0 && oldest == previous ? seconds + 1 : 0;
      previous = oldest;
      isBlocked = seconds >= BLOCKED_AFTER_SECONDS;
      if (seconds % 60 == BLOCKED_AFTER_SECONDS) {
        String text =
            "a send callback has not returned for %d s, and later records wait for it. Move slow work to another thread"
                .formatted(seconds);
        events.report(Kind.CALLBACK_BLOCKED, "the producer", text, null);
      }
    }
  }

  /// Returns the ticket number of the oldest running completion; 0 if there is none.
  private long oldest() {
    lock.lock();
    try {
      return running.isEmpty() ? 0 : running.keySet().iterator().next();
    } finally {
      lock.unlock();
    }
  }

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
