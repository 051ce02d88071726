package io.millrace.protocol;

import java.util.Locale;
import java.util.Optional;

/// What an operator has ordered for a broker. The mode survives restarts.
public enum BrokerMode {
  NORMAL(0),
  /// Keeps its replicas, but leads only where no other replica can.
  MAINTENANCE(1),
  /// Hands its replicas to other brokers, and gets no new ones.
  DRAINING(2),
  /// Holds nothing, stops, and does not start again.
  REMOVED(3);

  private final byte id;

  BrokerMode(int id) {
    this.id = (byte) id;
  }

  public byte id() {
    return id;
  }

  public static Optional<BrokerMode> forId(long id) {
    for (BrokerMode mode : values()) {
      if (mode.id == id) {
        return Optional.of(mode);
      }
    }
    return Optional.empty();
  }

  /// The value for a message in which a missing field means [#NORMAL].
  public long idUnlessNormal() {
    return this == NORMAL ? -1 : id;
  }

  /// Whether the broker is on its way out of the cluster.
  public boolean isLeaving() {
    return this == DRAINING || this == REMOVED;
  }

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
