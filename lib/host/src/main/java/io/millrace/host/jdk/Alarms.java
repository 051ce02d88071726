package io.millrace.host.jdk;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/// Wakes virtual threads whose deadlines have passed.
///
/// The JDK sets a timer for each wait and cancels it afterwards, and both steps wake its timer
/// thread. Nearly all waits for a response end long before their deadlines, so the timers took a
/// tenth of the CPU time of small requests. Instead, one task scans all waits about ten times a
/// second, as long as there are any.
final class Alarms {
  /// Deadlines closer than this use the JDK's timers.
  static final long NEAR_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /// The maximum interval between scans.
  private static final long PAUSE_NANOS = NEAR_NANOS / 2;

  /// The minimum interval between scans, so a deadline may be noticed this late. Without it, each
  /// of ten thousand idle consumers would trigger a scan of all waits.
  private static final long SHORTEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /// The task exits after this many scans that find no waiters.
  private static final int IDLE_SCANS = 100;

  private final Set<Alarm> alarms = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isWatched = new AtomicBoolean();

  /// One wait, compared by identity.
  private static final class Alarm {
    private final Lock lock;
    private final Condition condition;
    private final long atNanos;

    Alarm(Lock lock, Condition condition, long atNanos) {
      this.lock = lock;
      this.condition = condition;
      this.atNanos = atNanos;
    }

    /// Cheaper than the identity hash, which is generated randomly and stored in the object.
    @Override
    public int hashCode() {
      return Long.hashCode(atNanos);
    }

    @Override
    public boolean equals(Object other) {
      return this == other;
    }
  }

  /// Waits until `condition` is signalled, which also happens soon after the clock has reached
  /// `atNanos`. The caller holds `lock`.
  @SuppressWarnings("WaitNotInLoop") // the caller loops
  void await(Lock lock, Condition condition, long atNanos) throws InterruptedException {
    Alarm alarm = new Alarm(lock, condition, atNanos);
    alarms.add(alarm);
    try {
      if (tryWatch()) {
        condition.await();
      } else {
        condition.awaitNanos(atNanos - System.nanoTime());
      }
    } finally {
      alarms.remove(alarm);
    }
  }

  /// Returns false if the task cannot be started, for lack of threads.
  private boolean tryWatch() {
    try {
      if (!isWatched.get() && isWatched.compareAndSet(false, true)) {
        runOrResetWatcher(() -> Thread.ofVirtual().name("alarms").start(this::watch));
      }
      return true;
    } catch (OutOfMemoryError e) {
      return false;
    }
  }

  private void watch() {
    runOrResetWatcher(this::scanUntilIdle);
  }

  /// If the step fails, for example because the heap is full, the next waiter starts a new task.
  private void runOrResetWatcher(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException | Error e) {
      isWatched.set(false);
      throw e;
    }
  }

  private void scanUntilIdle() {
    int idle = 0;
    while (idle < IDLE_SCANS || !tryStop()) {
      try {
        TimeUnit.NANOSECONDS.sleep(scan());
      } catch (InterruptedException e) {
        throw new IllegalStateException("unexpected interrupt", e);
      }
      idle = alarms.isEmpty() ? idle + 1 : 0;
    }
  }

  /// Returns false if a new waiter has arrived in the meantime and relies on this task.
  private boolean tryStop() {
    isWatched.set(false);
    return alarms.isEmpty() || !isWatched.compareAndSet(false, true);
  }

  /// Wakes the expired waiters. Returns the time until the next scan.
  private long scan() {
    long now = System.nanoTime();
    long pause = PAUSE_NANOS;
    for (Alarm alarm : alarms) {
      long left = alarm.atNanos - now;
      if (left > 0 || !ring(alarm)) {
        pause = Math.min(pause, left);
      }
    }
    return Math.max(pause, SHORTEST_PAUSE_NANOS);
  }

  /// Returns false if the lock is held, because waiting for it would delay the other alarms.
  private boolean ring(Alarm alarm) {
    if (!alarm.lock.tryLock()) {
      return false;
    }
    try {
      alarm.condition.signalAll();
    } finally {
      alarm.lock.unlock();
    }
    alarms.remove(alarm);
    return true;
  }
}
