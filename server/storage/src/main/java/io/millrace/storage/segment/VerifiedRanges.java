package io.millrace.storage.segment;

import java.util.ArrayList;
import java.util.List;

/// The ranges of a segment whose checksums a reader has just verified. The page cache still has
/// these bytes, so the next reader need not verify them again.
///
/// Readers change it without a lock: a lost entry only costs a verification.
public final class VerifiedRanges {
  /// Pages that were read this recently are the last that the kernel evicts.
  static final long LIMIT_NANOS = 1_000_000_000;

  /// Verifying less costs no more than the rest of a fetch.
  static final int MIN_BYTES = 64 << 10;

  private static final int MAX_RANGES = 8;

  /// @param nanos when its first bytes were verified
  private record Range(int from, int to, long nanos) {}

  /// The newest last.
  private volatile List<Range> ranges = List.of();

  /// Returns the first position from `position` on that is not verified.
  public int endFrom(int position, long nowNanos) {
    int end = position;
    for (Range range : ranges) {
      if (range.from <= end && end < range.to && nowNanos - range.nanos < LIMIT_NANOS) {
        end = range.to;
      }
    }
    return end;
  }

  /// Adds intact batches that have all their records.
  public void add(int from, int to, long nowNanos) {
    if (to - from < MIN_BYTES) {
      return;
    }
    List<Range> next = new ArrayList<>();
    Range added = new Range(from, to, nowNanos);
    for (Range range : ranges) {
      if (range.to == from && nowNanos - range.nanos < LIMIT_NANOS / 4) {
        added = new Range(range.from, to, range.nanos);
      } else if (nowNanos - range.nanos < LIMIT_NANOS) {
        next.add(range);
      }
    }
    next.add(added);
    ranges = List.copyOf(next.subList(Math.max(0, next.size() - MAX_RANGES), next.size()));
  }
}
