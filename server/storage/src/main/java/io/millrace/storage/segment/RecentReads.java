package io.millrace.storage.segment;

import io.millrace.host.Deadline;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Remembers whether a log has readers, and whether they keep up. Those that do not would read from
/// the disk what was written with direct IO, in competition with producers.
public final class RecentReads {
  /// Longer than the pauses of a backup, and of most consumers that work in batches.
  private static final Duration MEMORY = Duration.ofMinutes(10);

  private static final long PRECISION_NANOS = 1_000_000_000;

  private volatile @Nullable Deadline tailUntil;
  private volatile @Nullable Deadline cacheUntil;

  /// Notes a read that begins at a position of a segment.
  public void note(LogSegments segments, Segment segment, int position, long nowNanos) {
    Segment active = segments.active();
    boolean isBeforeActive = segments.count() > 1 && segments.get(segments.count() - 2) == segment;
    long behind =
        (long) segment.sizeInBytes() - position + (isBeforeActive ? active.sizeInBytes() : 0);
    if ((segment == active || isBeforeActive)
        && behind <= BufferedTail.KEPT_BYTES
        && !segment.file().isDroppedEarly(position)) {
      if (isStale(tailUntil, nowNanos)) {
        tailUntil = Deadline.after(nowNanos, MEMORY);
      }
    } else if (isStale(cacheUntil, nowNanos)) {
      cacheUntil = Deadline.after(nowNanos, MEMORY);
    }
  }

  private static boolean isStale(@Nullable Deadline until, long nowNanos) {
    return until == null || until.remainingNanos(nowNanos) < MEMORY.toNanos() - PRECISION_NANOS;
  }

  /// Returns the least that these readers need.
  public CacheUse need(long nowNanos) {
    if (isRunning(cacheUntil, nowNanos)) {
      return CacheUse.PAGE_CACHE;
    }
    return isRunning(tailUntil, nowNanos) ? CacheUse.TAIL : CacheUse.NONE;
  }

  private static boolean isRunning(@Nullable Deadline until, long nowNanos) {
    return until != null && !until.hasPassed(nowNanos);
  }
}
