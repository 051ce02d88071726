package io.millrace.checker.queue;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Anomaly.Kind;
import java.util.List;

/// Rules: no record is delivered before its delivery time, and the next delivery after a stored
/// release waits for the backoff. The brokers' wall clocks decide.
final class Timing implements QueuePass {

  @Override
  public void find(QueueHistory history, List<Anomaly> found) {
    for (Life life : history.lives()) {
      for (Delivery delivery : life.deliveries) {
        long earlyMs = delivery.message().dueMs() - delivery.fetch().maxClockMs();
        if (earlyMs > 0) {
          found.add(
              life.anomaly(
                  Kind.EARLY_DELIVERY, "%d ms before its time, %s".formatted(earlyMs, delivery)));
        }
        if (life.rules.backoffMs() > 0) {
          checkBackoff(life, delivery, found);
        }
      }
    }
  }

  private static void checkBackoff(Life life, Delivery delivery, List<Anomaly> found) {
    for (Acknowledgement release : life.stored()) {
      int count = release.delivery().count();
      if (release.verdict() == Verdict.RELEASE
          && delivery.count() == count + 1
          && life.follows(delivery, release)) {
        long earlyMs =
            release.request().minClockMs()
                + life.rules.delayMs(count)
                - delivery.fetch().maxClockMs();
        if (earlyMs > 0) {
          found.add(
              life.anomaly(
                  Kind.EARLY_RETRY,
                  "%d ms before the backoff ends, %s".formatted(earlyMs, delivery)));
        }
      }
    }
  }
}
