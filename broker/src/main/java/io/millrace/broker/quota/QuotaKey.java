package io.millrace.broker.quota;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The quantity that a quota limits.
public enum QuotaKey {
  /// Bytes of records a second that clients send.
  PRODUCER_BYTE_RATE(1, 15),
  /// Bytes of records a second that clients get.
  CONSUMER_BYTE_RATE(1, 15),
  /// The time that their requests take, in percent of one thread.
  REQUEST_PERCENTAGE(1, 15),
  /// Partitions a second that are created or deleted. A topic may have many, so they are saved up
  /// for longer.
  CONTROLLER_MUTATION_RATE(11, 86_400),
  /// Connections a second from an address.
  CONNECTION_CREATION_RATE(1, 15);

  private final int burstSeconds;
  private final int debtSeconds;

  QuotaKey(int burstSeconds, int debtSeconds) {
    this.burstSeconds = burstSeconds;
    this.debtSeconds = debtSeconds;
  }

  /// The name in the protocol.
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<QuotaKey> forText(String text) {
    return Stream.of(values()).filter(key -> key.text().equals(text)).findFirst();
  }

  /// For how many seconds what was not taken is saved up.
  int burstSeconds() {
    return burstSeconds;
  }

  /// For how many seconds at most somebody makes up for what was taken too early: few where
  /// requests only wait, and up to a day where they are refused.
  int debtSeconds() {
    return debtSeconds;
  }
}
