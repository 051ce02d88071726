package io.millrace.checker.queue;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Anomaly.Kind;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Rules: an acknowledged record is in the log. A record in the log is accepted or dead in the end,
/// and the lag is 0. A dead record is in the dead-letter topic. A redriven record is delivered
/// again.
final class Losses implements QueuePass {

  @Override
  public void find(QueueHistory history, List<Anomaly> found) {
    Set<Map.Entry<Integer, Message>> log = new HashSet<>();
    for (Life life : history.lives()) {
      Message message = life.message;
      if (message != null) {
        log.add(Map.entry(life.place.partition(), message));
        check(life, life.mayBeExhausted(history.unansweredFetches), found);
      }
    }
    for (Map.Entry<Integer, Message> each : history.produced) {
      if (!log.contains(each)) {
        found.add(
            ofPartition(
                Kind.LOST_WRITE,
                each.getKey(),
                "the log lacks the acknowledged " + each.getValue()));
      }
    }
    history.lags.forEach(
        (partition, lag) -> {
          if (lag != 0) {
            found.add(ofPartition(Kind.LAG_REMAINS, partition, "the lag stays at " + lag));
          }
        });
  }

  private static void check(Life life, boolean mayBeExhausted, List<Anomaly> found) {
    boolean hasDeadLetters = life.rules.hasDeadLetters();
    boolean mayBeDead =
        hasDeadLetters ? !life.letters.isEmpty() : mayBeExhausted || life.wasSent(Verdict.REJECT);
    if (hasDeadLetters
        && !mayBeDead
        && life.stored().stream().anyMatch(each -> each.givesUp(life.rules))) {
      found.add(life.anomaly(Kind.LOST_DEAD_LETTER, "the record is dead, but has no dead letter"));
    } else if (!mayBeDead && !life.wasSent(Verdict.ACCEPT)) {
      found.add(life.anomaly(Kind.LOST_RECORD, "the record is neither accepted nor dead"));
    }
    for (Request redrive : life.redrives) {
      if (redrive.hasSucceeded()
          && !mayBeExhausted
          && life.deliveries.stream()
              .allMatch(each -> each.fetch().endNanos() < redrive.startNanos())) {
        found.add(life.anomaly(Kind.LOST_REDRIVE, "the record is not delivered after its redrive"));
      }
    }
  }

  private static Anomaly ofPartition(Kind kind, int partition, String explanation) {
    return new Anomaly(kind, partition, List.of(), List.of(), explanation);
  }
}
