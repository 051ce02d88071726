package io.millrace.client.work;

import java.time.Duration;

/// How often a record is handed out again after its handler has failed, and after which pauses.
///
/// @param attempts how often it is tried in all; 0 for as often as it takes
public record Retry(Duration first, Duration longest, int attempts) {
  /// Until it succeeds, with pauses from 0.1 s to a minute. Nothing is left out, and the records
  /// that have to wait for this one do so.
  public static final Retry FOREVER = new Retry(Duration.ofMillis(100), Duration.ofMinutes(1), 0);

  /// Pauses that double each time.
  public static Retry exponential(Duration first, Duration longest) {
    return new Retry(first, longest, 0);
  }

  /// The same pauses, and an end after so many attempts.
  public Retry times(int count) {
    return new Retry(first, longest, count);
  }

  public boolean isOver(int failures) {
    return attempts > 0 && failures >= attempts;
  }

  public Duration pause(int failures) {
    Duration pause = first.multipliedBy(1L << Math.min(failures - 1, 20));
    return pause.compareTo(longest) < 0 ? pause : longest;
  }
}
