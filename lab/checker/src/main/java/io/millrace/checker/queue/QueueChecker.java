package io.millrace.checker.queue;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Report;
import java.util.ArrayList;
import java.util.List;

/// Checks the history of a share group that has had time to finish all records, with the final
/// reads of its topic and its dead-letter topic. Each [QueuePass] documents its rules.
public final class QueueChecker {
  private static final List<QueuePass> PASSES =
      List.of(
          new Losses(),
          new Contents(),
          new Outcomes(),
          new Redeliveries(),
          new Locks(),
          new KeyOrder(),
          new Timing());

  private QueueChecker() {}

  public static Report check(QueueHistory history) {
    List<Anomaly> found = new ArrayList<>();
    PASSES.forEach(pass -> pass.find(history, found));
    return new Report(found, history.operations());
  }
}
