package io.millrace.queue.window;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The locks that a member has got with one fetch or one renewal. They expire together.
final class Lease {
  static final Comparator<Lease> BY_END =
      (one, other) ->
          one.endNanos == other.endNanos
              ? Long.compare(one.number, other.number)
              : Long.signum(one.endNanos - other.endNanos);

  final String memberId;
  private final long number;

  /// Changed only by [Runs#start].
  long endNanos;

  /// False while a fetch still collects records, which neither expire nor are released meanwhile.
  boolean isRunning;

  /// The runs that have had this lease. Those that still have it refer to it.
  private final List<Run> runs = new ArrayList<>(2);

  private int held;

  Lease(String memberId, long endNanos, long number) {
    this.memberId = memberId;
    this.endNanos = endNanos;
    this.number = number;
  }

  /// Returns whether it is the only run.
  boolean add(Run run) {
    run.lease = this;
    runs.add(run);
    return ++held == 1;
  }

  /// Returns whether it was the last run.
  boolean remove(Run run) {
    run.lease = null;
    return --held == 0;
  }

  boolean isEmpty() {
    return held == 0;
  }

  /// The runs that have this lease, in ascending order.
  List<Run> runs() {
    return runs.stream().filter(run -> equals(run.lease)).sorted(Run.BY_OFFSET).toList();
  }
}
