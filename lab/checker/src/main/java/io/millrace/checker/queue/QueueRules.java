package io.millrace.checker.queue;

import java.time.Duration;

/// The settings of the share group, which stay the same throughout a history.
///
/// @param hasDeadLetters whether it has a dead-letter topic, to which records are copied
public record QueueRules(
    Order order,
    int deliveryLimit,
    Duration lock,
    long backoffMs,
    long maxBackoffMs,
    boolean hasDeadLetters) {

  /// Which records wait for earlier ones with their key.
  public enum Order {
    NONE,
    KEY,

    /// By key, in a group that reaches `share.partition.max.unfinished.records` or `.bytes`. A
    /// record that has waited for its delivery time may then wait for room, and holds up no other
    /// meanwhile.
    KEY_UNLESS_SCHEDULED
  }

  /// The shortest delay after a delivery with this count was released.
  long delayMs(int deliveryCount) {
    return (long)
        Math.min(
            Math.scalb((double) backoffMs, deliveryCount - 1),
            (double) Math.max(backoffMs, maxBackoffMs));
  }
}
