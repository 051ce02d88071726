package io.millrace.broker.quota;

import io.millrace.broker.request.Notices;
import io.millrace.host.Clock;
import java.time.Duration;
import java.util.function.IntSupplier;

/// Limits how many connections come a second, all clients together
/// (`max.connection.creation.rate`). Connections that come too early are accepted, and their first
/// requests wait. Those that would wait longer than clients do are closed.
public final class ConnectionRate {
  /// In place of a wait: the connection is to be closed. It is longer than every wait.
  public static final Duration REFUSED = Duration.ofDays(365);

  private static final Duration BURST = Duration.ofSeconds(1);
  private static final Duration MAX_WAIT = Duration.ofSeconds(25);

  private final IntSupplier perSecond;
  private final Clock clock;
  private final Notices notices;
  private volatile Meter meter;

  /// @param perSecond the limit of the moment
  public ConnectionRate(IntSupplier perSecond, Clock clock) {
    this.perSecond = perSecond;
    this.clock = clock;
    this.notices = new Notices(clock);
    this.meter = new Meter(clock, Integer.MAX_VALUE, BURST);
  }

  /// Notes a new connection. Returns for how long it has to wait, or [#REFUSED].
  public Duration charge() {
    // As in Kafka, 0 does not keep out the administrator who wants to change it.
    int limit = Math.max(1, perSecond.getAsInt());
    if (limit == Integer.MAX_VALUE) {
      return Duration.ZERO;
    }
    if (meter.perSecond() != limit) {
      meter = new Meter(clock, limit, BURST);
    }
    Duration wait = charge(meter, MAX_WAIT);
    if (wait.equals(REFUSED)) {
      notices.log(
          "rate", "Refused a connection: more come than max.connection.creation.rate=" + limit);
    }
    return wait;
  }

  /// A connection that is refused does not count, so that clients that try again get in at the
  /// rate.
  static Duration charge(Meter meter, Duration maxWait) {
    if (meter.tryTake(1, maxWait).isEmpty()) {
      return REFUSED;
    }
    Duration debt = meter.debt();
    return debt.compareTo(maxWait) > 0 ? maxWait : debt;
  }
}
