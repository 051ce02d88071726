package io.millrace.queue.partition;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Paces and logs the attempts of an operation that is retried until it succeeds.
final class Retrying {
  private static final Logger LOG = LoggerFactory.getLogger(Retrying.class);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(10);

  /// Shorter failures are part of every leader change, and are logged at debug level.
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private static final Duration LOG_INTERVAL = Duration.ofMinutes(5);

  private final Clock clock;
  private final String operation;
  private final Duration maxPause;
  private Duration pause = FIRST_PAUSE;
  private Deadline nextWarning = Deadline.NEVER;
  private volatile @Nullable String problem;

  /// @param operation completes the sentence "Cannot ..."
  Retrying(Clock clock, String operation, Duration maxPause) {
    this.clock = clock;
    this.operation = operation;
    this.maxPause = maxPause;
  }

  /// Notes a failure, and returns the pause before the next attempt.
  Duration fail(String reason) {
    if (nextWarning.isNever()) {
      nextWarning = clock.deadlineIn(PATIENCE);
    }
    if (problem != null || clock.isPast(nextWarning)) {
      problem = "Cannot " + operation + ": " + reason;
    }
    if (clock.isPast(nextWarning)) {
      LOG.warn("Cannot {}: {}. Retrying", operation, reason);
      nextWarning = clock.deadlineIn(LOG_INTERVAL);
    } else {
      LOG.debug("Cannot {}: {}. Retrying", operation, reason);
    }
    Duration current = pause;
    pause = pause.multipliedBy(2).compareTo(maxPause) < 0 ? pause.multipliedBy(2) : maxPause;
    return current;
  }

  void succeed() {
    if (problem != null) {
      LOG.info("Able to {} again", operation);
    }
    problem = null;
    pause = FIRST_PAUSE;
    nextWarning = Deadline.NEVER;
  }

  /// The failure, if it has lasted for some seconds.
  @Nullable String problem() {
    return problem;
  }
}
