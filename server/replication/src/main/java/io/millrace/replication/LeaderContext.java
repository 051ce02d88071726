package io.millrace.replication;

import io.millrace.host.Clock;
import java.time.Duration;

/// The settings and services shared by all partitions that a broker leads.
///
/// @param brokerId the id of this broker
/// @param brokers the brokers of the cluster
/// @param isrChanges proposes in-sync replicas to the controller
/// @param maxLag how long a replica may lag and still count as in sync (`replica.lag.time.max.ms`)
/// @param isRackAware whether consumers are redirected to a replica in their rack (KIP-392)
/// @param throttle limits the data sent to replicas that are catching up
public record LeaderContext(
    int brokerId,
    Clock clock,
    BrokerView brokers,
    IsrChanges isrChanges,
    Duration maxLag,
    boolean isRackAware,
    ReplicationThrottle throttle,
    ReplicaReviews reviews) {
  public LeaderContext(
      int brokerId,
      Clock clock,
      BrokerView brokers,
      IsrChanges isrChanges,
      Duration maxLag,
      boolean isRackAware,
      ReplicationThrottle throttle) {
    this(brokerId, clock, brokers, isrChanges, maxLag, isRackAware, throttle, new ReplicaReviews());
  }

  /// The context of a broker that is alone in its cluster.
  static LeaderContext alone(Clock clock) {
    return new LeaderContext(
        0,
        clock,
        BrokerView.NONE,
        (_, _) -> {},
        Duration.ofSeconds(30),
        false,
        new ReplicationThrottle(clock));
  }
}
