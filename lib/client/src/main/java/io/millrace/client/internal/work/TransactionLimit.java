package io.millrace.client.internal.work;

import io.millrace.host.Clock;
import java.time.Duration;

/// How long the transactions of a partition may stay open until the cluster aborts them.
///
/// A transaction that a crash leaves open holds up all readers of committed records, so the timeout
/// starts as short as in Kafka Streams. It grows for handlers that need more. For one task.
final class TransactionLimit {
  static final Duration FIRST = Duration.ofSeconds(10);

  /// The most that clusters allow, unless they are told otherwise.
  private static final Duration LAST = Duration.ofMinutes(15);

  private final Clock clock;
  private Duration now = FIRST;
  private Duration most = LAST;
  private long begunNanos;
  private boolean isTooShort;

  TransactionLimit(Clock clock) {
    this.clock = clock;
  }

  Duration now() {
    return now;
  }

  /// Handlers begin to work in a transaction.
  void begin() {
    begunNanos = clock.nanos();
    isTooShort = false;
  }

  /// Handlers have done their work. The rest of the time is for the cluster: what it takes must not
  /// make the limit longer.
  void end() {
    isTooShort = clock.nanos() - begunNanos > now.toNanos() / 2;
  }

  /// Whether the last transaction may have been aborted for its length alone.
  boolean isTooShort() {
    return isTooShort && now.compareTo(most) < 0;
  }

  /// Doubles the limit if it was too short. Returns whether it was.
  boolean lengthen() {
    if (!isTooShort()) {
      return false;
    }
    Duration longer = now.multipliedBy(2);
    now = longer.compareTo(most) < 0 ? longer : most;
    isTooShort = false;
    return true;
  }

  /// Goes back, because the cluster does not allow so much. Returns false if it never has.
  boolean shorten() {
    if (now.equals(FIRST)) {
      return false;
    }
    now = now.dividedBy(2).compareTo(FIRST) < 0 ? FIRST : now.dividedBy(2);
    most = now;
    return true;
  }
}
