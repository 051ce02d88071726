package io.millrace.queue.window;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongBinaryOperator;

/// Counts the records that a window loses, and keeps them for the next warning.
public final class Losses {
  private final QueueCounters counters;
  private final LongBinaryOperator reserved;
  private final Map<Loss.Cause, Loss> untold = new EnumMap<>(Loss.Cause.class);
  private long count;

  /// @param storedCount the result of [#count] under earlier leaders
  /// @param reserved returns how many offsets from one up to another never had a record, because a
  ///   restore has skipped them
  public Losses(long storedCount, QueueCounters counters, LongBinaryOperator reserved) {
    this.count = storedCount;
    this.counters = counters;
    this.reserved = reserved;
  }

  void add(Loss.Cause cause, long first, long last) {
    long lost = possibleRecords(first, last);
    if (lost > 0) {
      untold.merge(cause, new Loss(cause, lost, first, last), Loss::plus);
    }
    if (cause != Loss.Cause.EXHAUSTED) {
      count += lost;
      counters.add(QueueCounters.Event.EXPIRED, lost);
    }
  }

  /// The number of offsets from `first` to `last` that may have had a record.
  long possibleRecords(long first, long last) {
    return last - first + 1 - reserved.applyAsLong(first, last + 1);
  }

  /// The offsets that the log has lost while they were unfinished.
  long count() {
    return count;
  }

  /// Returns the losses since the last call, one for each cause.
  public List<Loss> take() {
    List<Loss> taken = List.copyOf(untold.values());
    untold.clear();
    return taken;
  }
}
