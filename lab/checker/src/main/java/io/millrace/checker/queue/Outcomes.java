package io.millrace.checker.queue;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Anomaly.Kind;
import java.util.List;

/// Rules: a record is accepted or dead once, and once more for each redrive. It is dead only if a
/// member has rejected it or it has reached the delivery limit. Only a fault repeats a dead letter.
final class Outcomes implements QueuePass {

  @Override
  public void find(QueueHistory history, List<Anomaly> found) {
    for (Life life : history.lives()) {
      int allowed = 1 + life.redrives.size();
      long finishes = life.stored().stream().filter(each -> each.finishes(life.rules)).count();
      long accepts =
          life.stored().stream().filter(each -> each.verdict() == Verdict.ACCEPT).count();
      if (finishes > allowed) {
        found.add(
            life.anomaly(Kind.FINISHED_TWICE, "the record is finished " + finishes + " times"));
      } else if (accepts == allowed && !life.letters.isEmpty()) {
        found.add(life.anomaly(Kind.ACCEPTED_AND_DEAD, "an accepted record has a dead letter"));
      }
      if (life.letters.stream().filter(each -> each.writtenMs() < history.firstFaultMs).count()
          > allowed) {
        found.add(
            life.anomaly(Kind.DUPLICATE_DEAD_LETTER, "a dead letter is repeated without a fault"));
      }
      for (DeadLetter letter : life.letters) {
        if (letter.isRejected()
            ? !life.wasSent(Verdict.REJECT)
            : letter.deliveryCount() < life.rules.deliveryLimit()) {
          found.add(
              life.anomaly(
                  Kind.UNFOUNDED_DEAD_LETTER,
                  "the record was neither rejected nor at the delivery limit"));
        }
      }
    }
  }
}
