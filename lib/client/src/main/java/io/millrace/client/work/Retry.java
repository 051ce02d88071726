package io.millrace.client.work;

import io.millrace.client.internal.Durations;
import java.time.Duration;

/// The retry policy for failed handler calls: the backoff and the number of attempts.
///
/// @param attempts the maximum number of attempts, including the first; 0 or less for no limit
public record Retry(Duration first, Duration longest, int attempts) {
  /// Retries until the handler succeeds, with a backoff from 100 ms to one minute. No record is
  /// skipped, and records ordered after the failing one wait.
  public static final Retry FOREVER = new Retry(Duration.ofMillis(100), Duration.ofMinutes(1), 0);

  /// Returns a policy without an attempt limit, whose backoff doubles from `first` to `longest`.
  public static Retry exponential(Duration first, Duration longest) {
    return new Retry(first, longest, 0);
  }

  /// Returns this policy limited to `count` attempts in total. A count of 0 or less means no limit.
  public Retry times(int count) {
    return new Retry(first, longest, count);
  }

  public boolean isOver(int failures) {
    return attempts > 0 && failures >= attempts;
  }

  public Duration pause(int failures) {
    Duration max = Durations.bounded(longest);
    Duration pause = Durations.bounded(first).multipliedBy(1L << Math.clamp(failures - 1L, 0, 20));
    return pause.compareTo(max) < 0 ? pause : max;
  }
}
