package io.millrace.checker;

import java.util.ArrayList;
import java.util.List;

/// Checks a history. Each [Pass] documents its rules and their origin, and scans the history once.
public final class Checker {
  private static final List<Pass> ALWAYS =
      List.of(
          new InconsistentOffsets(),
          new DuplicateValues(),
          new LostWrites(),
          new WrongReads(),
          new PollOrder(),
          new SendOrder(),
          new RealTimeAppends(),
          new SequenceOrder(),
          new OffsetCommits(),
          new EndsOfLogs(),
          new TransactionCycles());

  private static final List<Pass> AFTER_FINAL_READS =
      List.of(new UnseenWrites(), new SequenceGaps());

  private Checker() {}

  /// Applies the rules that hold for any history.
  public static Report check(History history) {
    return check(history, ALWAYS);
  }

  /// Also applies the rules that need a final read of all partitions from the beginning.
  public static Report checkWithFinalReads(History history) {
    List<Pass> all = new ArrayList<>(ALWAYS);
    all.addAll(AFTER_FINAL_READS);
    return check(history, all);
  }

  private static Report check(History history, List<Pass> passes) {
    Views views = new Views(history);
    List<Anomaly> anomalies = new ArrayList<>();
    for (Pass pass : passes) {
      anomalies.addAll(pass.find(views));
    }
    return new Report(anomalies, views.operations().size());
  }
}
