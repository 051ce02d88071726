package io.millrace.test;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/// A clock that runs in real time and can be advanced. A wait ends as soon as the clock is advanced
/// past its deadline.
final class TestClock implements Clock {
  private final Clock real;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition moved = lock.newCondition();

  /// The threads that wait for a deadline.
  @GuardedBy("lock")
  private final Set<Waiter> waiters = new LinkedHashSet<>();

  private final AtomicLong aheadNs = new AtomicLong();

  /// Compared by identity, since a condition may have several waiters.
  private static final class Waiter {
    private final Lock lock;
    private final Condition condition;

    Waiter(Lock lock, Condition condition) {
      this.lock = lock;
      this.condition = condition;
    }

    void wake() {
      lock.lock();
      try {
        condition.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  TestClock(Clock real) {
    this.real = real;
  }

  void advance(Duration by) {
    List<Waiter> waiting;
    lock.lock();
    try {
      aheadNs.addAndGet(by.toNanos());
      moved.signalAll();
      waiting = new ArrayList<>(waiters);
    } finally {
      lock.unlock();
    }
    waiting.forEach(Waiter::wake);
  }

  boolean isAhead() {
    return aheadNs.get() != 0;
  }

  /// Returns to real time. The clock jumps back, so nothing may be using it.
  void reset() {
    aheadNs.set(0);
  }

  @Override
  public long wallMs() {
    return real.wallMs() + aheadNs.get() / 1_000_000;
  }

  @Override
  public long nanos() {
    return real.nanos() + aheadNs.get();
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    Deadline deadline = deadlineIn(duration);
    lock.lock();
    try {
      while (!isPast(deadline)) {
        real.await(lock, moved, realDeadline(deadline));
      }
    } finally {
      lock.unlock();
    }
  }

  private Deadline realDeadline(Deadline deadline) {
    return Deadline.after(real.nanos(), Duration.ofNanos(deadline.remainingNanos(nanos())));
  }

  @Override
  public boolean await(Lock held, Condition condition, Deadline deadline)
      throws InterruptedException {
    if (deadline.isNever()) {
      return real.await(held, condition, deadline);
    }
    Waiter waiter = new Waiter(held, condition);
    change(waiter, true);
    try {
      real.await(held, condition, realDeadline(deadline));
      return !isPast(deadline);
    } finally {
      change(waiter, false);
    }
  }

  private void change(Waiter waiter, boolean isWaiting) {
    lock.lock();
    try {
      if (isWaiting) {
        waiters.add(waiter);
      } else {
        waiters.remove(waiter);
      }
    } finally {
      lock.unlock();
    }
  }
}
