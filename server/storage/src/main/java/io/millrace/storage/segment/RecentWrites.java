package io.millrace.storage.segment;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Tracks which bytes of a segment were written a moment ago. Readers of the tail get them from the
/// page cache, so a disk cannot have changed them.
///
/// Changed under the lock of the log, read without it.
final class RecentWrites {
  /// How long bytes count as recent.
  static final long LIMIT_NANOS = 100_000_000;

  /// A position in the file, and when the bytes from there on began to be written.
  private record Mark(int position, long nanos) {}

  /// Two marks that are at least half of the limit apart. During continuous writes, one of them is
  /// always recent enough.
  private record Marks(Mark earlier, Mark later) {}

  private volatile @Nullable Marks marks;

  /// Notes that bytes are about to be written at `position`.
  void note(int position, long nowNanos) {
    Marks known = marks;
    if (known == null) {
      Mark first = new Mark(position, nowNanos);
      marks = new Marks(first, first);
    } else if (nowNanos - known.later.nanos >= LIMIT_NANOS / 2) {
      marks = new Marks(known.later, new Mark(position, nowNanos));
    }
  }

  /// Whether the last write is at most a minute old.
  boolean areGoingOn(long nowNanos) {
    Marks known = marks;
    return known != null && nowNanos - known.later.nanos <= TimeUnit.MINUTES.toNanos(1);
  }

  /// The position from which all bytes are recent.
  int from(long nowNanos) {
    Marks known = marks;
    if (known == null || nowNanos - known.later.nanos > LIMIT_NANOS) {
      return Integer.MAX_VALUE;
    }
    return nowNanos - known.earlier.nanos <= LIMIT_NANOS
        ? known.earlier.position
        : known.later.position;
  }
}
