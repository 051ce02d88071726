package io.millrace.checker.queue;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Anomaly.Kind;
import java.util.List;

/// Rules: no delivery follows the acknowledgement that has finished a record. A delivery that
/// follows a release has a higher count. No count exceeds the limit. [Life#follows] says what
/// follows.
final class Redeliveries implements QueuePass {

  @Override
  public void find(QueueHistory history, List<Anomaly> found) {
    for (Life life : history.lives()) {
      for (Delivery delivery : life.deliveries) {
        if (delivery.count() > life.rules.deliveryLimit()) {
          found.add(
              life.anomaly(
                  Kind.BEYOND_LIMIT,
                  "the limit is " + life.rules.deliveryLimit() + ", but " + delivery));
        }
        for (Acknowledgement earlier : life.stored()) {
          if (!life.follows(delivery, earlier)) {
            continue;
          }
          if (earlier.finishes(life.rules)) {
            found.add(life.anomaly(Kind.REDELIVERED, "the record is finished, but " + delivery));
          } else if (delivery.count() <= earlier.delivery().count()) {
            found.add(
                life.anomaly(
                    Kind.COUNT_WENT_BACK,
                    "delivery %d was released, but %s"
                        .formatted(earlier.delivery().count(), delivery)));
          }
        }
      }
    }
  }
}
