package io.millrace.listeners.quota;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/// The throttled consumers that share one quota, in the order in which they were first throttled. A
/// fetch is served only if the quota also covers the consumers ahead of it. Otherwise consumers
/// fall into a rhythm that always starves the same one. Safe for use by several tasks.
final class FetchQueue {
  /// The length limit of the queue. Further consumers are served after the queued ones, in any
  /// order.
  private static final int MAX_WAITING = 1_000;

  /// How long a consumer keeps its position in the queue after it was due to fetch again.
  private static final Duration GRACE = Duration.ofSeconds(10);

  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<Net.Endpoint, Place> waiting = new LinkedHashMap<>();

  private record Place(long bytes, Deadline end) {}

  FetchQueue(Clock clock) {
    this.clock = clock;
  }

  /// Charges a fetch if it is its connection's turn. Otherwise returns when to retry.
  ///
  /// @param tolerance how far the quota may be overdrawn, as the time needed to pay that back
  Optional<Duration> take(
      Meter meter, Net.Endpoint connection, long bytes, Duration tolerance, Duration maxPause) {
    lock.lock();
    try {
      waiting.values().removeIf(place -> clock.isPast(place.end()));
      Duration debt = meter.debt();
      Duration turn = debt.plus(meter.cost((double) bytesAhead(connection)));
      // Without debt, serve out of turn: the consumers ahead are late or gone, and the quota would
      // go unused.
      if (debt.isZero() || turn.compareTo(tolerance) <= 0) {
        waiting.remove(connection);
        meter.take((double) bytes);
        return Optional.empty();
      }
      // Aim at the middle of the window in which only this consumer, or one ahead of it, is served.
      Duration pause = turn.minus(tolerance.dividedBy(2));
      pause = pause.compareTo(maxPause) < 0 ? pause : maxPause;
      if (waiting.size() < MAX_WAITING || waiting.containsKey(connection)) {
        waiting.put(connection, new Place(bytes, clock.deadlineIn(pause.plus(GRACE))));
      }
      return Optional.of(pause);
    } finally {
      lock.unlock();
    }
  }

  private long bytesAhead(Net.Endpoint connection) {
    long bytes = 0;
    for (Map.Entry<Net.Endpoint, Place> each : waiting.entrySet()) {
      if (each.getKey().equals(connection)) {
        break;
      }
      bytes += each.getValue().bytes();
    }
    return bytes;
  }
}
