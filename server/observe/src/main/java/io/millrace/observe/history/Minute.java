package io.millrace.observe.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/// The values of the last steps that make a minute, oldest first.
record Minute(List<Double> values) {
  static final int STEPS = 60_000 / Series.STEP_MS;
  static final Minute EMPTY = new Minute(List.of());

  Minute plus(double value) {
    List<Double> next = new ArrayList<>(values);
    next.add(value);
    return new Minute(List.copyOf(next.subList(Math.max(0, next.size() - STEPS), next.size())));
  }

  double mean() {
    return values.stream().mapToDouble(each -> each).average().orElse(0);
  }

  /// Whether every value of the second half is above all of the first. Single values may fall,
  /// because consumers commit at intervals.
  boolean hasRisen() {
    return values.size() == STEPS
        && Collections.min(values.subList(STEPS / 2, STEPS))
            > Collections.max(values.subList(0, STEPS / 2));
  }

  boolean hasNeverFallen() {
    return IntStream.range(1, values.size()).allMatch(i -> values.get(i) >= values.get(i - 1));
  }
}
