package io.millrace.broker.quota;

import java.util.concurrent.atomic.AtomicLong;

/// Measures how far a client is ahead of a rate.
final class Meter {
  /// When all that was taken so far is earned, at the rate.
  private final AtomicLong earnedNanos;

  Meter(long nowNanos, long burstNanos) {
    this.earnedNanos = new AtomicLong(nowNanos - burstNanos);
  }

  /// Notes that something is taken. Returns for how long to wait before more is.
  ///
  /// @param costNanos how long it takes to earn it
  /// @param burstNanos for how long what was not taken is saved up
  /// @param mostNanos the longest wait: whoever is further ahead is let off the rest
  long take(long costNanos, long nowNanos, long burstNanos, long mostNanos) {
    long cost = Math.min(costNanos, mostNanos + burstNanos);
    long earned =
        earnedNanos.updateAndGet(
            before ->
                nowNanos + Math.min(mostNanos, Math.max(before - nowNanos, -burstNanos) + cost));
    return Math.max(0, earned - nowNanos);
  }

  /// For how long to wait before anything more is taken.
  long ahead(long nowNanos) {
    return Math.max(0, earnedNanos.get() - nowNanos);
  }
}
