package io.millrace.cluster.membership;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import java.time.Duration;

/// The heartbeat interval of a broker, and the session timeout after which the controller fences
/// it. The interval is in the broker's settings, the timeout in the controller's. If the interval
/// is too long for the timeout, heartbeats are sent more often than configured.
///
/// @param interval `broker.heartbeat.interval.ms`
/// @param sessionTimeout `broker.session.timeout.ms`
public record HeartbeatTiming(Duration interval, Duration sessionTimeout) {
  /// A shorter session would end before any heartbeat arrives.
  private static final Duration SHORTEST_SESSION = Duration.ofMillis(200);

  private static final Duration SHORTEST_INTERVAL = Duration.ofMillis(10);

  /// The number of heartbeats in a session: one may be lost and one late.
  private static final int BEATS = 3;

  public static HeartbeatTiming of(Config settings) {
    return new HeartbeatTiming(
        longer(settings.get(BrokerKeys.BROKER_HEARTBEAT_INTERVAL_MS), SHORTEST_INTERVAL),
        longer(settings.get(BrokerKeys.BROKER_SESSION_TIMEOUT_MS), SHORTEST_SESSION));
  }

  /// The timing under a controller with this session timeout.
  HeartbeatTiming under(Duration controllersTimeout) {
    return new HeartbeatTiming(interval, longer(controllersTimeout, SHORTEST_SESSION));
  }

  /// The time between two heartbeats.
  public Duration pace() {
    // Duration.dividedBy needs BigDecimal, which adds 10 ms to process startup.
    Duration longest = Duration.ofMillis(sessionTimeout.toMillis() / BEATS);
    return interval.compareTo(longest) > 0 ? longest : interval;
  }

  private static Duration longer(Duration one, Duration other) {
    return one.compareTo(other) > 0 ? one : other;
  }
}
