package io.millrace.simulator;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/// The clocks of a node. They start at arbitrary values, like real ones, and move with simulated
/// time.
final class SimulatedClock implements Clock {
  /// 2026-01-01T00:00:00Z.
  private static final long WALL_START_MS = 1_767_225_600_000L;

  private final Node node;
  private final Scheduler scheduler;
  private final long originNanos;
  private long wallOffsetMs;

  SimulatedClock(Node node, Scheduler scheduler, long originNanos) {
    this.node = node;
    this.scheduler = scheduler;
    this.originNanos = originNanos;
  }

  @Override
  public long wallMs() {
    return WALL_START_MS + wallOffsetMs + scheduler.readClock() / 1_000_000;
  }

  void jumpWall(long ms) {
    wallOffsetMs += ms;
  }

  @Override
  public long nanos() {
    return originNanos + scheduler.readClock();
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    scheduler.sleep(node, duration.toNanos());
  }

  /// Waits without a timeout, because a JDK timeout would use real time. At the deadline a separate
  /// task wakes all waiters of the condition.
  @Override
  @SuppressWarnings("WaitNotInLoop") // the caller loops
  public boolean await(Lock lock, Condition condition, Deadline deadline)
      throws InterruptedException {
    Scheduler.requireTask();
    if (deadline.isNever()) {
      condition.await();
      return true;
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    if (isPast(deadline)) {
      return false;
    }
    String name = Thread.currentThread().getName();
    Timer timer =
        scheduler.schedule(
            node,
            deadline.remainingNanos(nanos()),
            name,
            () -> scheduler.start(node, "deadline", () -> wake(lock, condition)));
    try {
      condition.await();
    } finally {
      scheduler.cancel(timer);
    }
    return !isPast(deadline);
  }

  private static void wake(Lock lock, Condition condition) {
    lock.lock();
    try {
      condition.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
