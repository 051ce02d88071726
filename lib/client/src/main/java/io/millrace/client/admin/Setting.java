package io.millrace.client.admin;

import org.jspecify.annotations.Nullable;

/// A setting with its effective value.
///
/// @param value null if the setting is unset or sensitive
/// @param isOwn whether it was set on this topic, broker or group itself, rather than inherited
public record Setting(
    String name, @Nullable String value, Origin origin, boolean isOwn, boolean isSecret) {
  /// The source of a setting's value.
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
