package io.millrace.tables.work;

import io.millrace.host.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;

/// Keeps the work for tables to its share of the processors, in slices so short that a request
/// never waits long for one.
public final class Pace {
  private static final long SLICE_NANOS = 1_000_000;

  /// A longer slice has waited for something, or was interrupted by other threads.
  private static final long MAX_SLICE_NANOS = 20 * SLICE_NANOS;

  private final Clock clock;
  private final DoubleSupplier processors;

  /// The time until which the slices so far have used up the share.
  private final AtomicLong paidUntil;

  Pace(Clock clock, DoubleSupplier processors) {
    this.clock = clock;
    this.processors = processors;
    this.paidUntil = new AtomicLong(clock.nanos());
  }

  public Slices begin() {
    return new Slices(processors.getAsDouble());
  }

  /// The work of one task.
  public final class Slices {
    private final double share;
    private long beganNanos = clock.nanos();

    private Slices(double share) {
      this.share = share;
    }

    /// Pauses if the slice is over.
    public void step() throws InterruptedException {
      long now = clock.nanos();
      if (now - beganNanos >= SLICE_NANOS) {
        long worked = Math.min(now - beganNanos, MAX_SLICE_NANOS);
        long until =
            paidUntil.updateAndGet(
                paid ->
                    (paid - (now - worked) > 0 ? paid : now - worked) + (long) (worked / share));
        if (until - now > 0) {
          clock.sleep(Duration.ofNanos(until - now));
        }
        skip();
      }
    }

    /// Leaves out the time since the last step, which was spent waiting.
    public void skip() {
      beganNanos = clock.nanos();
    }
  }
}
