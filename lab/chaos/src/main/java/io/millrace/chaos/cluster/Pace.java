package io.millrace.chaos.cluster;

import java.util.concurrent.locks.LockSupport;

/// Sleeps until a point in time. An interrupt ends the sleep without an exception.
public final class Pace {
  private Pace() {}

  public static void until(long timeNs) {
    long leftNs = timeNs - System.nanoTime();
    while (leftNs > 0 && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(leftNs);
      leftNs = timeNs - System.nanoTime();
    }
  }

  public static void millis(long millis) {
    until(System.nanoTime() + millis * 1_000_000);
  }
}
