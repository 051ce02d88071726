package io.millrace.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.concurrent.locks.ReentrantLock;

/// Limits how often something happens for each address. It remembers the most recent addresses
/// only.
public final class RateLimit {
  private static final int MAX_ADDRESSES = 10_000;

  private final Clock clock;
  private final long intervalNanos;
  private final long burstNanos;
  private final ReentrantLock lock = new ReentrantLock();

  /// When each address will have its whole allowance again.
  @GuardedBy("lock")
  private final LinkedHashMap<String, Long> rested = new LinkedHashMap<>(16, 0.75f, true);

  /// Allows `count` events at once, and that many in each `period`.
  public RateLimit(Clock clock, int count, Duration period) {
    this.clock = clock;
    this.intervalNanos = period.toNanos() / count;
    this.burstNanos = period.toNanos();
  }

  /// Counts an event, unless the address has used up its allowance.
  public boolean tryAcquire(String address) {
    return change(address, intervalNanos);
  }

  /// Takes back an event that was counted.
  public void release(String address) {
    var _ = change(address, -intervalNanos);
  }

  private boolean change(String address, long nanos) {
    lock.lock();
    try {
      long now = clock.nanos();
      long debt = Math.max(0, rested.getOrDefault(address, now) - now) + nanos;
      if (debt > burstNanos) {
        return false;
      }
      rested.put(address, now + debt);
      if (rested.size() > MAX_ADDRESSES) {
        rested.pollFirstEntry();
      }
      return true;
    } finally {
      lock.unlock();
    }
  }
}
