package io.millrace.client.internal.observe;

import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.client.observe.Metric;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Tracks the retries of one activity, such as sending to a partition. A leader change causes a few
/// retries, so they become a warning only if they persist.
public final class RetryTracker {
  private static final Duration ROUTINE = Duration.ofSeconds(3);

  private static final Duration MAX_EXTRA_BACKOFF = Duration.ofSeconds(1);

  private final Observation observation;
  private final String subject;

  /// The monotonic time of the first consecutive failure; null after a success.
  private volatile @Nullable Long sinceNanos;

  private volatile boolean wasLogged;

  RetryTracker(Observation observation, String subject) {
    this.observation = observation;
    this.subject = subject;
  }

  /// Records a failure that will be retried.
  public void retry(String reason, @Nullable Throwable cause) {
    observation.metrics().add(Metric.RETRIES, 1);
    Long since = sinceNanos;
    Duration lasted = since == null ? Duration.ZERO : elapsed(since);
    if (since == null) {
      sinceNanos = observation.clock().nanos();
    }
    if (lasted.compareTo(ROUTINE) < 0) {
      observation.events().reportQuietly(Kind.RETRYING, subject, "retrying: " + reason, cause);
      return;
    }
    String text = "failing for " + lasted.toSeconds() + " s, and still retrying: " + reason;
    if (observation.events().report(Kind.RETRYING, subject, text, cause)) {
      wasLogged = true;
    }
  }

  public void retry(Throwable cause) {
    retry(String.valueOf(cause.getMessage()), cause);
  }

  /// Returns what to add to the backoff. It is zero during a failover, and then grows with the
  /// outage, so that clients do not flood a cluster that is already in trouble.
  public Duration extraBackoff() {
    Long since = sinceNanos;
    long nanos = since == null ? 0 : elapsed(since).minus(ROUTINE).toNanos() / 10;
    return Duration.ofNanos(Math.clamp(nanos, 0, MAX_EXTRA_BACKOFF.toNanos()));
  }

  /// Records a success. Costs one volatile read if there was no failure.
  public void end() {
    Long since = sinceNanos;
    if (since == null) {
      return;
    }
    sinceNanos = null;
    if (wasLogged) {
      wasLogged = false;
      String text = "works again after " + elapsed(since).toSeconds() + " s";
      observation.events().report(Kind.RECOVERED, subject, text, null);
    }
  }

  private Duration elapsed(long since) {
    return Duration.ofNanos(observation.clock().nanos() - since);
  }
}
