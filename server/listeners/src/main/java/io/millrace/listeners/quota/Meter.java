package io.millrace.listeners.quota;

import io.millrace.host.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// A token bucket: measures how far a client is ahead of a rate. Usage beyond the rate becomes
/// debt, which is never forgiven.
final class Meter {
  /// The longest debt that is counted, so that sums do not overflow.
  private static final long MAX_NANOS = Duration.ofDays(3_650).toNanos();

  private final Clock clock;
  private final double perSecond;
  private final long burstNanos;

  /// The time at which the rate will have covered all usage so far.
  private final AtomicLong earnedNanos;

  private final FetchQueue fetches;

  /// @param burst how long unused allowance accumulates
  Meter(Clock clock, double perSecond, Duration burst) {
    this.clock = clock;
    this.perSecond = perSecond;
    this.fetches = new FetchQueue(clock);
    this.burstNanos = burst.toNanos();
    this.earnedNanos = new AtomicLong(clock.nanos() - burstNanos);
  }

  double perSecond() {
    return perSecond;
  }

  /// The consumers that wait for this meter.
  FetchQueue fetches() {
    return fetches;
  }

  /// How long it takes to earn an amount.
  Duration cost(double amount) {
    return Duration.ofNanos(costNanos(amount));
  }

  private long costNanos(double amount) {
    return Math.clamp((long) (amount / perSecond * 1e9), -MAX_NANOS, MAX_NANOS);
  }

  /// Takes an amount regardless of the debt. A negative amount is a refund.
  void take(double amount) {
    long now = clock.nanos();
    earnedNanos.updateAndGet(before -> after(before, amount, now));
  }

  /// Takes an amount unless the debt is above `maxDebt`. Returns the debt before that, or nothing
  /// if the amount was not taken.
  Optional<Duration> tryTake(double amount, Duration maxDebt) {
    long now = clock.nanos();
    long max = maxDebt.toNanos();
    long before = earnedNanos.getAndUpdate(old -> old - now > max ? old : after(old, amount, now));
    return before - now > max
        ? Optional.empty()
        : Optional.of(Duration.ofNanos(Math.max(0, before - now)));
  }

  private long after(long before, double amount, long now) {
    long cost = costNanos(amount);
    return now + Math.clamp(Math.max(before - now, -burstNanos) + cost, -burstNanos, MAX_NANOS);
  }

  /// The time until the rate has covered all usage so far.
  Duration debt() {
    return Duration.ofNanos(Math.max(0, earnedNanos.get() - clock.nanos()));
  }

  /// Whether the bucket is full, like that of a new meter.
  boolean isFull() {
    return earnedNanos.get() - clock.nanos() <= -burstNanos;
  }
}
