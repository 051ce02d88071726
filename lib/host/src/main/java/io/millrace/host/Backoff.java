package io.millrace.host;

import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Paces and logs the attempts of an operation that is retried. The pause doubles with each failure
/// in a row. Used by one task, except for [#problem].
public final class Backoff {
  /// Shorter failures are part of every leader change, and are logged at debug level.
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private static final Duration WARNING_INTERVAL = Duration.ofMinutes(5);

  private final Clock clock;
  private final Log log;
  private final String operation;
  private final Pauses pauses;
  private int failures;
  private Deadline nextWarning = Deadline.NEVER;
  private volatile @Nullable String problem;

  /// The levels of the caller's logger. This module depends on no logging library.
  public record Log(Consumer<String> debug, Consumer<String> info, Consumer<String> warning) {}

  /// Pauses that double from `first` up to `max`. Code that counts and logs its failures itself
  /// needs only these.
  public record Pauses(Duration first, Duration max) {
    /// Returns the pause after a number of failures in a row, which is at least 1.
    public Duration after(int failures) {
      Duration pause = first;
      for (int i = 1; i < failures && pause.isPositive() && pause.compareTo(max) < 0; i++) {
        pause = pause.multipliedBy(2);
      }
      return pause.compareTo(max) < 0 ? pause : max;
    }
  }

  /// @param operation completes the sentence "Cannot ..."
  public Backoff(Clock clock, Log log, String operation, Pauses pauses) {
    this.clock = clock;
    this.log = log;
    this.operation = operation;
    this.pauses = pauses;
  }

  /// Notes a failure, and returns the pause before the next attempt.
  public Duration fail(String reason) {
    if (nextWarning.isNever()) {
      nextWarning = clock.deadlineIn(PATIENCE);
    }
    String line = "Cannot " + operation + ": " + reason;
    boolean isWarningDue = clock.isPast(nextWarning);
    if (problem != null || isWarningDue) {
      problem = line;
    }
    if (isWarningDue) {
      nextWarning = clock.deadlineIn(WARNING_INTERVAL);
    }
    (isWarningDue ? log.warning : log.debug).accept(line + ". Retrying");
    return pauses.after(++failures);
  }

  /// Notes a success, so that the next failure is a first one again.
  public void succeed() {
    if (problem != null) {
      log.info.accept("Able to " + operation + " again");
    }
    problem = null;
    failures = 0;
    nextWarning = Deadline.NEVER;
  }

  /// The failure, if it has lasted for some seconds.
  public @Nullable String problem() {
    return problem;
  }
}
