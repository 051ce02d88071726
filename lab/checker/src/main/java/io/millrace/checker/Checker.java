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
          new Owners(),
          new TransactionCycles());

  private static final List<Pass> AFTER_FINAL_READS =
      List.of(new UnseenWrites(), new SequenceGaps());

  private Checker() {}

  /// Applies the rules that hold for any history.
  public static Report check(History history) {
    return apply(history, ALWAYS);
  }

  /// Checks a history whose reads are all that one consumer or group has received.
  public static Report check(History history, Guarantee guarantee) {
    List<Pass> passes = new ArrayList<>(ALWAYS);
    if (guarantee == Guarantee.AT_MOST_ONCE) {
      passes.removeIf(LostWrites.class::isInstance);
    } else {
      passes.addAll(AFTER_FINAL_READS);
    }
    if (guarantee != Guarantee.AT_LEAST_ONCE) {
      passes.add(new RepeatedReads());
    }
    return apply(history, passes);
  }

  /// Also applies the rules that need a final read of all partitions from the beginning.
  public static Report checkWithFinalReads(History history) {
    return check(history, Guarantee.AT_LEAST_ONCE);
  }

  private static Report apply(History history, List<Pass> passes) {
    Views views = new Views(history);
    List<Anomaly> anomalies = new ArrayList<>();
    for (Pass pass : passes) {
      anomalies.addAll(pass.find(views));
    }
    return new Report(anomalies, views.operations().size());
  }
}
