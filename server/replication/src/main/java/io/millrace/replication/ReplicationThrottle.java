package io.millrace.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;

/// Limits the rate at which replicas catch up, after a reassignment or a long outage, to leave
/// bandwidth for clients (KIP-73). A broker has one throttle for all that it sends as a leader, and
/// another for all that it fetches as a follower.
///
/// Every transfer is a debt that is paid off over time. A transfer may exceed the remaining
/// allowance, so a batch of any size gets through. Nothing more is transferred until the debt is
/// paid.
public final class ReplicationThrottle {
  /// The rate that stands for "not throttled".
  static final long UNLIMITED = Long.MAX_VALUE;

  /// How much unused time can be saved up for a burst. It is longer than the wait of a fetch, or
  /// else the rate would not be reached.
  private static final Duration BURST = Duration.ofSeconds(1);

  private static final int BURST_PARTS = 64;

  /// After this time a throttled transfer rechecks, because the rate may have changed.
  private static final Duration LONGEST_HOLD = Duration.ofSeconds(1);

  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private long bytesPerSecond = UNLIMITED;

  /// When the whole debt is paid off.
  @GuardedBy("lock")
  private long paidOffNanos;

  /// Creates a throttle that is initially unlimited.
  public ReplicationThrottle(Clock clock) {
    this.clock = clock;
    this.paidOffNanos = clock.nanos();
  }

  /// Sets the rate. A change of the rate cancels the debt. With a rate of 0 almost nothing is
  /// transferred.
  public void limitTo(long newBytesPerSecond) {
    lock.lock();
    try {
      if (newBytesPerSecond != bytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
        paidOffNanos = clock.nanos();
      }
    } finally {
      lock.unlock();
    }
  }

  /// The bytes that the rate allows in this time. If more than that is unused, a part of the
  /// unused.
  long allowance(long nanos) {
    lock.lock();
    try {
      long unused = Math.min(clock.nanos() - paidOffNanos, BURST.toNanos());
      return (long)
          Math.min(
              bytesPerSecond * (Math.max(nanos, unused / BURST_PARTS) / 1e9), Integer.MAX_VALUE);
    } finally {
      lock.unlock();
    }
  }

  /// Notes a transfer.
  public void record(int bytes) {
    lock.lock();
    try {
      long earliest = clock.nanos() - BURST.toNanos();
      long from = paidOffNanos - earliest > 0 ? paidOffNanos : earliest;
      paidOffNanos = from + bytes * Duration.ofSeconds(1).toNanos() / Math.max(1, bytesPerSecond);
    } finally {
      lock.unlock();
    }
  }

  /// The time until which nothing more may be transferred. It is in the past if a transfer may
  /// begin now.
  public Deadline heldUntil() {
    long latest = clock.nanos() + LONGEST_HOLD.toNanos();
    lock.lock();
    try {
      return new Deadline(paidOffNanos - latest < 0 ? paidOffNanos : latest, false);
    } finally {
      lock.unlock();
    }
  }
}
