package io.millrace.coordinator;

import java.time.Duration;

/// The time at which a command is decided.
///
/// @param wallMs milliseconds since the Unix epoch, for persisted timestamps; it may jump
/// @param nanos on the host's monotonic clock, for sessions and other timeouts
public record Now(long wallMs, long nanos) {
  private static final Duration LONGEST = Duration.ofDays(10_000);

  /// The monotonic time `duration` from now.
  public long nanosIn(Duration duration) {
    return nanos + inNanos(duration);
  }

  /// Converts a duration to nanoseconds, capped at 27 years so that adding it to a clock cannot
  /// overflow.
  static long inNanos(Duration duration) {
    return (duration.compareTo(LONGEST) > 0 ? LONGEST : duration).toNanos();
  }

  public boolean isPast(long deadlineNanos) {
    return nanos - deadlineNanos >= 0;
  }
}
