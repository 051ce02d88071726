package io.millrace.client.internal.work;

import io.millrace.host.Clock;
import java.time.Duration;

/// The adaptive transaction timeout of a partition.
///
/// A transaction left open by a crash blocks all readers of committed records, so the timeout
/// starts as short as in Kafka Streams. It grows if handlers need more time. Not thread-safe.
final class TransactionTimeout {
  static final Duration FIRST = Duration.ofSeconds(10);

  /// The maximum that brokers allow by default.
  private static final Duration LAST = Duration.ofMinutes(15);

  private final Clock clock;
  private Duration now = FIRST;
  private Duration most = LAST;
  private long begunNanos;
  private boolean isTooShort;

  TransactionTimeout(Clock clock) {
    this.clock = clock;
  }

  Duration now() {
    return now;
  }

  /// Marks the start of the handler calls in a transaction.
  void begin() {
    begunNanos = clock.nanos();
    isTooShort = false;
  }

  /// Marks the end of the handler calls. The remaining time is for the commit, whose duration must
  /// not increase the timeout.
  void end() {
    isTooShort = clock.nanos() - begunNanos > now.toNanos() / 2;
  }

  /// Whether the last transaction may have been aborted only because it timed out.
  boolean isTooShort() {
    return isTooShort && now.compareTo(most) < 0;
  }

  /// Doubles the timeout if it was too short. Returns whether it was.
  boolean lengthen() {
    if (!isTooShort()) {
      return false;
    }
    Duration longer = now.multipliedBy(2);
    now = longer.compareTo(most) < 0 ? longer : most;
    isTooShort = false;
    return true;
  }

  /// Halves the timeout after the cluster rejected it. Returns false if it is already the initial
  /// one.
  boolean shorten() {
    if (now.equals(FIRST)) {
      return false;
    }
    now = now.dividedBy(2).compareTo(FIRST) < 0 ? FIRST : now.dividedBy(2);
    most = now;
    return true;
  }
}
