package io.millrace.checker.queue;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Anomaly.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/// Rule: with `share.order=key`, a record is delivered only when every earlier record with its key
/// that is due is finished or dead. That holds for deposed leaders too. A redriven record has lost
/// its place in the order.
final class KeyOrder implements QueuePass {
  private record Key(int partition, String name) {}

  @Override
  public void find(QueueHistory history, List<Anomaly> found) {
    if (history.rules.order() == QueueRules.Order.NONE) {
      return;
    }
    // The earlier records of each key, by the time until which they were unfinished.
    Map<Key, NavigableMap<Long, List<Life>>> keys = new HashMap<>();
    for (Life life : history.lives()) {
      Message message = life.message;
      String name = message == null ? null : message.key();
      if (message == null || name == null) {
        continue;
      }
      NavigableMap<Long, List<Life>> earlier =
          keys.computeIfAbsent(new Key(life.place.partition(), name), _ -> new TreeMap<>());
      for (Delivery delivery : life.deliveries) {
        earlier.tailMap(delivery.fetch().endNanos(), false).values().stream()
            .flatMap(List::stream)
            .filter(
                each ->
                    Objects.requireNonNull(each.message).dueMs() <= delivery.fetch().minClockMs())
            .findFirst()
            .ifPresent(
                each ->
                    found.add(
                        each.anomaly(
                            Kind.KEY_ORDER,
                            "the record is unfinished, but for offset %d of its key, %s"
                                .formatted(life.place.offset(), delivery))));
      }
      if (message.dueMs() == 0 || history.rules.order() == QueueRules.Order.KEY) {
        earlier
            .computeIfAbsent(unfinishedUntilNanos(history, life), _ -> new ArrayList<>())
            .add(life);
      }
    }
  }

  /// The time until which a record was certainly neither finished nor dead for the first time.
  private static long unfinishedUntilNanos(QueueHistory history, Life life) {
    long redrivenNanos =
        life.redrives.stream().mapToLong(Request::startNanos).min().orElse(Long.MAX_VALUE);
    long heldNanos =
        life.stored().stream()
            .filter(each -> each.delivery().fetch().endNanos() < redrivenNanos)
            .mapToLong(each -> each.request().startNanos())
            .max()
            .orElse(Long.MIN_VALUE);
    if (life.mayBeExhausted(history.unansweredFetches)) {
      return heldNanos;
    }
    long firstAttemptNanos =
        life.acknowledgements.stream()
            .filter(each -> each.finishes(life.rules))
            .mapToLong(each -> each.request().startNanos())
            .min()
            .orElse(Long.MAX_VALUE);
    return Math.max(heldNanos, firstAttemptNanos);
  }
}
