package io.millrace.coordinator.share;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// How far a share group has come in a partition: all offsets below the start offset are finished,
/// and ranges describe those after it.
///
/// Merging keeps the furthest state of each offset. So updates can be repeated and reordered, and a
/// leader can retry a write whose outcome it does not know.
final class DeliveryState {
  /// The start offset of a group that has not read the partition yet.
  static final long NO_START = -1;

  private static final int UNFINISHED_RANGE_BYTES = 112;

  private long start = NO_START;
  private final OffsetSet finished = new OffsetSet();

  /// The ranges that were delivered and are not finished, by their first offsets.
  private final TreeMap<Long, StateRange> unfinished = new TreeMap<>();

  long startOffset() {
    return start;
  }

  /// The number of finished offsets after the start offset.
  long finishedCount() {
    return finished.size();
  }

  /// Raises the start offset to at least `offset`.
  void startAt(long offset) {
    if (offset > start) {
      cut(0, offset - 1);
      start = finished.endOfRangeAt(offset);
      finished.remove(0, start - 1);
    }
  }

  void merge(StateRange range) {
    long first = Math.max(range.first(), start);
    if (!range.isValid() || first > range.last()) {
      return;
    }
    List<StateRange> before = cut(first, range.last());
    if (range.status() != StateRange.Status.FINISHED) {
      overlay(range.over(first, range.last()), before);
    } else if (first == start) {
      startAt(range.last() + 1);
    } else {
      finished.add(first, range.last());
    }
  }

  private void overlay(StateRange range, List<StateRange> before) {
    OffsetSet free = new OffsetSet();
    free.add(range.first(), range.last());
    finished.forEach(range.first(), range.last(), free::remove);
    for (StateRange old : before) {
      if (old.isAtLeast(range)) {
        unfinished.put(old.first(), old);
        free.remove(old.first(), old.last());
      }
    }
    if (range.deliveryCount() > 0 || range.status().isDead()) {
      free.forEach(0, OffsetSet.MAX, (from, to) -> unfinished.put(from, range.over(from, to)));
    }
  }

  /// Makes offsets available again, as if they had never been delivered.
  void reopen(long first, long last) {
    if (first < start) {
      finished.add(first, start - 1);
      start = first;
    }
    finished.remove(first, last);
    cut(first, last);
  }

  /// Removes and returns the parts of unfinished ranges between `first` and `last`.
  private List<StateRange> cut(long first, long last) {
    List<StateRange> removed = new ArrayList<>(0);
    for (Map.Entry<Long, StateRange> hit = unfinished.floorEntry(last);
        hit != null && hit.getValue().last() >= first;
        hit = unfinished.floorEntry(last)) {
      StateRange range = hit.getValue();
      unfinished.remove(range.first());
      if (range.first() < first) {
        unfinished.put(range.first(), range.over(range.first(), first - 1));
      }
      if (range.last() > last) {
        unfinished.put(last + 1, range.over(last + 1, range.last()));
      }
      removed.add(range.over(Math.max(first, range.first()), Math.min(last, range.last())));
    }
    return removed;
  }

  /// All ranges, in ascending order.
  List<StateRange> ranges() {
    List<StateRange> all = new ArrayList<>(unfinished.values());
    finished.forEach(0, OffsetSet.MAX, (first, last) -> all.add(StateRange.finished(first, last)));
    all.sort(Comparator.comparingLong(StateRange::first));
    return all;
  }

  int rangeCount() {
    return unfinished.size() + finished.rangeCount();
  }

  boolean hasDeadRecords() {
    return unfinished.values().stream().anyMatch(range -> range.status().isDead());
  }

  long heapBytes() {
    return (long) unfinished.size() * UNFINISHED_RANGE_BYTES
        + (long) finished.rangeCount() * OffsetSet.RANGE_BYTES;
  }
}
