package io.millrace.tiering.bucket;

import io.millrace.host.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// Limits the rate of transfers that several tasks share.
public final class Pace {
  private final Clock clock;
  private final LongSupplier bytesPerSecond;
  private final AtomicLong freeAtNanos;

  public Pace(Clock clock, LongSupplier bytesPerSecond) {
    this.clock = clock;
    this.bytesPerSecond = bytesPerSecond;
    this.freeAtNanos = new AtomicLong(clock.nanos());
  }

  /// Waits until the earlier transfers have had their time, and books this one.
  public void await(long bytes) throws InterruptedException {
    long now = clock.nanos();
    long cost = (long) (bytes * 1e9 / bytesPerSecond.getAsLong());
    long start = freeAtNanos.getAndUpdate(free -> now + Math.max(0, free - now) + cost);
    if (start - now > 0) {
      clock.sleep(Duration.ofNanos(start - now));
    }
  }
}
