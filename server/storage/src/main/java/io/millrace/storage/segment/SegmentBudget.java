package io.millrace.storage.segment;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.storage.file.LogConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Bounds the sealed segments of all logs of a node. Past the bound, logs that have sealed segments
/// ignore a small `segment.bytes` or `segment.ms`, so their records cost no more heap.
public final class SegmentBudget {
  /// The heap that a sealed segment takes.
  public static final int SEGMENT_BYTES = 1 << 10;

  private static final Logger LOG = LoggerFactory.getLogger(SegmentBudget.class);
  private static final Duration REMINDER = Duration.ofMinutes(5);
  private static final int LARGE_SEGMENT_BYTES = 1 << 30;
  private static final int LARGE_INDEX_BYTES = 10 << 20;

  private final int max;
  private final Map<Path, Integer> byDirectory = new ConcurrentHashMap<>();

  /// The last count, and the segments that were sealed since.
  private final AtomicInteger count = new AtomicInteger();

  private volatile @Nullable Deadline reminder;

  public SegmentBudget(long maxBytes) {
    this.max = Math.clamp(maxBytes / SEGMENT_BYTES, 1, Integer.MAX_VALUE);
  }

  /// Records the exact count of a directory.
  public void note(Path directory, int sealed, Clock clock) {
    byDirectory.put(directory, sealed);
    count.set(byDirectory.values().stream().mapToInt(Integer::intValue).sum());
    Deadline next = reminder;
    if (count.get() >= max && (next == null || clock.isPast(next))) {
      reminder = clock.deadlineIn(REMINDER);
      LOG.warn(
          "This broker has {} segments, and its heap has room for {}. Active segments now grow to 1 GB regardless of segment.bytes and segment.ms, so their records are deleted or compacted later. Raise these settings, shorten retention, or raise the heap (--heap)",
          count.get(),
          max);
    }
  }

  public void noteSealed() {
    count.incrementAndGet();
  }

  /// Whether a log with this many segments may roll before its active segment is large.
  public boolean allowsEarlyRoll(int segments) {
    return segments == 1 || count.get() < max;
  }

  /// The effective roll settings for a log with this many segments.
  public LogConfig.Segments limit(LogConfig.Segments config, int segments) {
    return allowsEarlyRoll(segments)
        ? config
        : new LogConfig.Segments(
            Math.max(config.bytes(), LARGE_SEGMENT_BYTES),
            Long.MAX_VALUE,
            config.jitterMs(),
            Math.max(config.indexBytes(), LARGE_INDEX_BYTES),
            config.indexIntervalBytes());
  }
}
