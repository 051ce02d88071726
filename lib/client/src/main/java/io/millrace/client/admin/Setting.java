package io.millrace.client.admin;

import org.jspecify.annotations.Nullable;

/// A setting as it is in force.
///
/// @param value null if it has none, or if it is secret
/// @param isOwn whether it was given for this very topic, broker or group
public record Setting(
    String name, @Nullable String value, Origin origin, boolean isOwn, boolean isSecret) {
  /// Where the value comes from.
  public enum Origin {
    UNKNOWN(0),
    TOPIC(1),
    BROKER(2),
    ALL_BROKERS(3),
    FILE(4),
    DEFAULT(5),
    LOGGER(6),
    CLIENT_METRICS(7),
    GROUP(8);

    private final int id;

    Origin(int id) {
      this.id = id;
    }

    static Origin forId(int id) {
      for (Origin origin : values()) {
        if (origin.id == id) {
          return origin;
        }
      }
      return UNKNOWN;
    }
  }
}
