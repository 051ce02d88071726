package io.millrace.listeners.quota;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The quantity that a quota limits.
public enum QuotaKey {
  /// Bytes per second of produce requests.
  PRODUCER_BYTE_RATE(1),
  /// Bytes per second of fetch responses.
  CONSUMER_BYTE_RATE(1),
  /// The time that requests take, in percent of one thread.
  REQUEST_PERCENTAGE(1),
  /// Partitions created or deleted per second. A topic may have many, so the burst is longer.
  CONTROLLER_MUTATION_RATE(6),
  /// Connections per second from an address.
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

  /// How long unused allowance accumulates.
  Duration burst() {
    return Duration.ofSeconds(burstSeconds);
  }
}
