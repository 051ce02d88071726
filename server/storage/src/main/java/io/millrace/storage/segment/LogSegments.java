package io.millrace.storage.segment;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/// The segments of a log at one moment, ordered by base offset. There is at least one. The last one
/// is active, which means that records are appended to it; the others are sealed.
///
/// A list never changes. A log that is rolled or truncated, or whose old segments are deleted, gets
/// another list. So a reader keeps the segments that it started with.
public final class LogSegments implements Iterable<Segment> {
  private final Segment[] all;

  private LogSegments(Segment[] all) {
    if (all.length == 0) {
      throw new IllegalArgumentException("a log has at least one segment");
    }
    this.all = all;
  }

  public static LogSegments of(List<Segment> ascending) {
    return new LogSegments(ascending.toArray(new Segment[0]));
  }

  public int count() {
    return all.length;
  }

  public Segment get(int index) {
    return all[index];
  }

  public Segment first() {
    return all[0];
  }

  public Segment active() {
    return all[all.length - 1];
  }

  @Override
  public Iterator<Segment> iterator() {
    return Arrays.asList(all).iterator();
  }

  public List<Segment> toList() {
    return List.of(all);
  }

  /// The segments from index `from` up to `to`.
  public List<Segment> subList(int from, int to) {
    return List.of(Arrays.copyOfRange(all, from, to));
  }

  public boolean containsAll(List<Segment> segments) {
    return Arrays.asList(all).containsAll(segments);
  }

  /// The index of the segment that holds `offset`: the last one whose base offset is not above it,
  /// or the first if all are.
  public int indexOf(long offset) {
    int last = all.length - 1;
    if (all[last].baseOffset() <= offset) {
      return last;
    }
    int low = 0;
    int high = last - 1;
    while (low < high) {
      int middle = (low + high + 1) >> 1;
      if (all[middle].baseOffset() <= offset) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /// This list with other segments, or none, in place of those from index `from` up to `to`. Every
  /// change of the segments is such a replacement.
  public LogSegments replace(int from, int to, Segment... others) {
    Segment[] changed = new Segment[all.length - (to - from) + others.length];
    System.arraycopy(all, 0, changed, 0, from);
    System.arraycopy(others, 0, changed, from, others.length);
    System.arraycopy(all, to, changed, from + others.length, all.length - to);
    return new LogSegments(changed);
  }

  public long sizeInBytes() {
    long size = 0;
    for (Segment segment : all) {
      size += segment.sizeInBytes();
    }
    return size;
  }
}
