package io.millrace.client.internal;

import java.time.Duration;

/// Bounds the durations that applications set, which may be huge to mean "forever".
public final class Durations {
  /// Several of these together still fit into a `long` of nanoseconds.
  private static final Duration FOREVER = Duration.ofDays(50 * 365);

  private static final Duration MAX_IN_PROTOCOL = Duration.ofMillis(Integer.MAX_VALUE);

  private Durations() {}

  /// Returns the duration, limited to between zero and 50 years.
  public static Duration bounded(Duration duration) {
    return clamp(duration, FOREVER);
  }

  /// Returns the duration, limited to what an `int` of milliseconds holds: almost 25 days.
  public static Duration forProtocol(Duration duration) {
    return clamp(duration, MAX_IN_PROTOCOL);
  }

  private static Duration clamp(Duration duration, Duration max) {
    return duration.isNegative() ? Duration.ZERO : duration.compareTo(max) > 0 ? max : duration;
  }
}
