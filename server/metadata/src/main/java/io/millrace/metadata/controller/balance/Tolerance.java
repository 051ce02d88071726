package io.millrace.metadata.controller.balance;

import java.util.IntSummaryStatistics;
import java.util.OptionalInt;

/// How much brokers may differ in a count. Balancing begins beyond a tenth of the mean and
/// continues to a twentieth, so that one more topic does not begin it again.
final class Tolerance {
  private Tolerance() {}

  /// Returns the difference to reach, or nothing if the counts are even enough.
  static OptionalInt of(IntSummaryStatistics counts, boolean isUnfinished) {
    int toBegin = Math.max(1, (int) (counts.getAverage() / 10));
    int toEnd = Math.max(1, (int) (counts.getAverage() / 20));
    boolean isUneven =
        counts.getCount() > 1
            && counts.getMax() - counts.getMin() > (isUnfinished ? toEnd : toBegin);
    return isUneven ? OptionalInt.of(toEnd) : OptionalInt.empty();
  }
}
