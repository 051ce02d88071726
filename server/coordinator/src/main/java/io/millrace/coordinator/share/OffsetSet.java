package io.millrace.coordinator.share;

import java.util.Map;
import java.util.TreeMap;

/// A set of offsets, stored as ranges. All ranges include both their ends.
public final class OffsetSet {
  /// The highest offset. One more is still a long.
  public static final long MAX = Long.MAX_VALUE - 1;

  /// The heap size of a range.
  public static final int RANGE_BYTES = 80;

  /// The last offset of each range by its first. No two ranges touch.
  private final TreeMap<Long, Long> ranges = new TreeMap<>();

  private long size;

  /// Receives ranges in ascending order.
  @FunctionalInterface
  public interface Visitor {
    void visit(long first, long last);
  }

  public void add(long first, long last) {
    if (first > last) {
      return;
    }
    long from = first;
    long to = last;
    for (Map.Entry<Long, Long> near = ranges.floorEntry(last + 1);
        near != null && near.getValue() >= first - 1;
        near = near.getKey() <= first ? null : ranges.lowerEntry(near.getKey())) {
      from = Math.min(from, near.getKey());
      to = Math.max(to, near.getValue());
      size -= near.getValue() - near.getKey() + 1;
      if (near.getKey() > first) {
        ranges.remove(near.getKey());
      }
    }
    put(from, to);
  }

  /// Returns how many offsets were removed.
  public long remove(long first, long last) {
    long before = size;
    for (Map.Entry<Long, Long> hit = first > last ? null : ranges.floorEntry(last);
        hit != null && hit.getValue() >= first;
        hit = hit.getKey() <= first ? null : ranges.lowerEntry(hit.getKey())) {
      size -= hit.getValue() - hit.getKey() + 1;
      if (hit.getKey() < first) {
        put(hit.getKey(), first - 1);
      } else {
        ranges.remove(hit.getKey());
      }
      if (hit.getValue() > last) {
        put(last + 1, hit.getValue());
      }
    }
    return before - size;
  }

  private void put(long first, long last) {
    ranges.put(first, last);
    size += last - first + 1;
  }

  public boolean contains(long offset) {
    return endOfRangeAt(offset) > offset;
  }

  /// Whether the set has no offset between `first` and `last`.
  public boolean isDisjoint(long first, long last) {
    Map.Entry<Long, Long> range = ranges.floorEntry(last);
    return range == null || range.getValue() < first;
  }

  /// Returns the lowest offset from `offset` on that is not in the set.
  public long endOfRangeAt(long offset) {
    Map.Entry<Long, Long> range = ranges.floorEntry(offset);
    return range == null ? offset : Math.max(offset, range.getValue() + 1);
  }

  /// The lowest offset; `Long.MAX_VALUE` if the set is empty.
  public long first() {
    return ranges.isEmpty() ? Long.MAX_VALUE : ranges.firstKey();
  }

  /// Visits the offsets between `first` and `last`. The visitor must not change this set.
  public void forEach(long first, long last, Visitor visitor) {
    if (first > last) {
      return;
    }
    long end = endOfRangeAt(first);
    if (end > first) {
      visitor.visit(first, Math.min(last, end - 1));
    }
    if (end <= last) {
      ranges
          .subMap(first, false, last, true)
          .forEach((from, to) -> visitor.visit(from, Math.min(last, to)));
    }
  }

  /// The number of offsets.
  public long size() {
    return size;
  }

  public boolean isEmpty() {
    return ranges.isEmpty();
  }

  public int rangeCount() {
    return ranges.size();
  }
}
