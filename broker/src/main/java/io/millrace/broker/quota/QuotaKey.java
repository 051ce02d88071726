package io.millrace.broker.quota;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The quantity that a quota limits.
public enum QuotaKey {
  /// Bytes a second of produce requests.
  PRODUCER_BYTE_RATE(1),
  /// Bytes a second of fetch responses.
  CONSUMER_BYTE_RATE(1),
  /// The time that requests take, in percent of one thread.
  REQUEST_PERCENTAGE(1),
  /// Partitions a second that are created or deleted. A topic may have many, so they are saved up
  /// for longer.
  CONTROLLER_MUTATION_RATE(6),
  /// Connections a second from an address.
  CONNECTION_CREATION_RATE(1);

  private final int burstSeconds;
  private final String text = name().toLowerCase(Locale.ROOT);

  QuotaKey(int burstSeconds) {
    this.burstSeconds = burstSeconds;
  }

  /// The name in the protocol.
  public String text() {
    return text;
  }

  public static Optional<QuotaKey> forText(String text) {
    return Stream.of(values()).filter(key -> key.text().equals(text)).findFirst();
  }

  /// For how long what was not taken is saved up.
  Duration burst() {
    return Duration.ofSeconds(burstSeconds);
  }
}
