package io.millrace.host.jdk;

import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Wakes virtual threads whose deadlines have passed.
///
/// The JDK sets a timer for each wait and cancels it afterwards, and both steps wake its timer
/// thread. Nearly all waits for a response end long before their deadlines, so the timers took a
/// tenth of the CPU time of small requests. Here a thread sleeps until the earliest deadline that
/// it has been told, even if that wait has ended. So few waits have to wake it.
final class Alarms {
  /// Deadlines closer than this use the JDK's timers.
  static final long NEAR_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /// The minimum interval between rounds, so a deadline may be noticed this late. Without it, each
  /// of ten thousand idle consumers would wake the thread.
  private static final long SHORTEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /// The thread exits when it has found no waiter for this time.
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// A longer wait is signalled early, so that times cannot overflow.
  private static final long LONGEST_WAIT_NANOS = TimeUnit.DAYS.toNanos(1);

  private final long originNanos = System.nanoTime();
  private final Set<Alarm> alarms = new ConcurrentSkipListSet<>();
  private final AtomicLong numbers = new AtomicLong();
  private final AtomicLong nextRound = new AtomicLong();

  /// Held while the thread starts or ends.
  private final ReentrantLock starting = new ReentrantLock();

  private volatile @Nullable Thread watcher;

  /// Used by the watcher only.
  private long nextReport;

  /// @param due the time on the scale of [#now]
  /// @param number distinguishes waits with the same deadline
  private record Alarm(long due, long number, Lock lock, Condition condition)
      implements Comparable<Alarm> {
    @Override
    public int compareTo(Alarm other) {
      return due != other.due ? Long.compare(due, other.due) : Long.compare(number, other.number);
    }
  }

  private long now() {
    return System.nanoTime() - originNanos;
  }

  /// Waits until `condition` is signalled, which also happens soon after `nanos` have passed. The
  /// caller holds `lock`.
  @SuppressWarnings("WaitNotInLoop") // the caller loops
  void await(Lock lock, Condition condition, long nanos) throws InterruptedException {
    long due = now() + Math.min(nanos, LONGEST_WAIT_NANOS);
    Alarm alarm = new Alarm(due, numbers.incrementAndGet(), lock, condition);
    alarms.add(alarm);
    try {
      if (!tryWatch()) {
        condition.awaitNanos(nanos);
        return;
      }
      if (due < nextRound.get()) {
        planRound(due);
        LockSupport.unpark(watcher);
      }
      condition.await();
    } finally {
      alarms.remove(alarm);
    }
  }

  private void planRound(long due) {
    nextRound.accumulateAndGet(due, Math::min);
  }

  /// Returns false if the thread cannot be started.
  private boolean tryWatch() {
    if (watcher != null) {
      return true;
    }
    starting.lock();
    try {
      if (watcher == null) {
        watcher =
            Thread.ofPlatform()
                .name("alarms")
                .daemon()
                .inheritInheritableThreadLocals(false)
                .start(this::watch);
      }
      return true;
    } catch (OutOfMemoryError e) {
      return false;
    } finally {
      starting.unlock();
    }
  }

  private void watch() {
    long lastUsed = now();
    while (true) {
      long now = now();
      // Before the alarms are read: one that this round misses plans a round by itself.
      nextRound.set(now + IDLE_NANOS);
      try {
        if (!alarms.isEmpty()) {
          lastUsed = now;
          ringUntil(now);
        } else if (now - lastUsed >= IDLE_NANOS && tryStop()) {
          return;
        }
      } catch (RuntimeException | Error e) {
        // All long waits depend on this thread, so it must outlive a full heap or stack.
        nextRound.set(now + SHORTEST_PAUSE_NANOS);
        report(e, now);
      }
      while (nextRound.get() > now()) {
        var unused = Thread.interrupted(); // or it would not park
        LockSupport.parkNanos(nextRound.get() - now());
      }
    }
  }

  private void report(Throwable failure, long now) {
    if (now >= nextReport) {
      nextReport = now + IDLE_NANOS;
      try {
        System.getLogger(Alarms.class.getName())
            .log(System.Logger.Level.WARNING, "Cannot check the timeouts; retrying", failure);
      } catch (RuntimeException | Error e) {
        // Logging needs the heap too. The next failure tries again.
        nextReport = now;
      }
    }
  }

  /// Returns false if a new waiter has arrived in the meantime and relies on this thread.
  private boolean tryStop() {
    starting.lock();
    try {
      watcher = null;
      if (!alarms.isEmpty()) {
        watcher = Thread.currentThread();
      }
      return watcher == null;
    } finally {
      starting.unlock();
    }
  }

  private void ringUntil(long now) {
    for (Alarm alarm : alarms) {
      if (alarm.due > now) {
        planRound(Math.max(alarm.due, now + SHORTEST_PAUSE_NANOS));
        return;
      } else if (!tryRing(alarm)) {
        planRound(now + SHORTEST_PAUSE_NANOS);
      }
    }
  }

  /// Returns false if the lock is held, because waiting for it would delay the other alarms.
  private boolean tryRing(Alarm alarm) {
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
