package io.millrace.broker.quota;

import io.millrace.host.Clock;
import java.time.Duration;
import java.util.function.IntSupplier;

/// Limits how many connections come a second, all clients together
/// (`max.connection.creation.rate`). Connections that come too early are accepted, and their first
/// requests wait.
public final class ConnectionRate {
  private static final Duration BURST = Duration.ofSeconds(1);

  /// Some clients give up after ten seconds.
  private static final Duration LONGEST = Duration.ofSeconds(5);

  private final IntSupplier perSecond;
  private final Clock clock;
  private final Meter meter;

  /// @param perSecond the limit of the moment
  public ConnectionRate(IntSupplier perSecond, Clock clock) {
    this.perSecond = perSecond;
    this.clock = clock;
    this.meter = new Meter(clock.nanos(), BURST.toNanos());
  }

  /// Notes a new connection. Returns for how long it has to wait.
  public Duration charge() {
    int limit = perSecond.getAsInt();
    if (limit == Integer.MAX_VALUE) {
      return Duration.ZERO;
    }
    if (limit <= 0) {
      return LONGEST;
    }
    return Duration.ofNanos(
        meter.take(BURST.toNanos() / limit, clock.nanos(), BURST.toNanos(), LONGEST.toNanos()));
  }
}
