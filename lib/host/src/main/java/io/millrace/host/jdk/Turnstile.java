package io.millrace.host.jdk;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Where busy virtual threads wait for their next turn on a carrier.
///
/// The JDK's scheduler has a queue for each source of wake-ups, such as the timer and the poller,
/// and a carrier stays with one queue until that is empty. Threads that yield keep a carrier's own
/// queue filled, and a crowd that sleeps keeps the timer's filled. Either way, threads that other
/// sources wake never run. So busy threads sleep here, but fewer at a time than there are carriers.
final class Turnstile {
  private static final long SLEEP_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

  private static final int WIDTH = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
  private static final Semaphore SLEEPERS = new Semaphore(WIDTH, true);

  /// Taken before [#SLEEPERS], so that the other threads wait for few costly ones.
  private static final Semaphore COSTLY = new Semaphore(WIDTH, true);

  private Turnstile() {}

  static void passAsCostly() {
    COSTLY.acquireUninterruptibly();
    try {
      pass();
    } finally {
      COSTLY.release();
    }
  }

  static void pass() {
    SLEEPERS.acquireUninterruptibly();
    try {
      LockSupport.parkNanos(SLEEP_NANOS);
    } finally {
      SLEEPERS.release();
    }
  }
}
