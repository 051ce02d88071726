package io.millrace.checker.queue;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Anomaly.Kind;
import java.util.List;

/// Rule: deliveries and dead letters have the key, value and headers of the record at their offset.
/// So a group that reads committed records gets no aborted one.
final class Contents implements QueuePass {

  @Override
  public void find(QueueHistory history, List<Anomaly> found) {
    for (Life life : history.lives()) {
      String inLog =
          ", but the log has " + (life.message == null ? "no record for the group" : life.message);
      for (Delivery delivery : life.deliveries) {
        if (!delivery.message().equals(life.message)) {
          found.add(
              life.anomaly(Kind.PHANTOM_DELIVERY, "a member gets " + delivery.message() + inLog));
        }
      }
      for (DeadLetter letter : life.letters) {
        if (!letter.copy().equals(life.message)) {
          found.add(
              life.anomaly(
                  Kind.CORRUPT_DEAD_LETTER, "the dead letter has " + letter.copy() + inLog));
        }
      }
    }
  }
}
