package io.millrace.storage.compaction;

import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.LogReshaping;
import io.millrace.storage.log.LogView;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.LogSegments;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentAges;
import java.util.List;
import java.util.Optional;

/// A snapshot of the compactable part of a log.
///
/// @param from the offset up to which the log is compacted
/// @param segments the compactable segments, starting with the log's first. All are sealed, and
///   their records and transactions are committed
/// @param end the base offset of the segment after these
/// @param lastOffset the offset before the last stable offset
/// @param cleanBytes the size of the segments below `from`
/// @param dirtyBytes the size of the rest of `segments`
/// @param revision see [LogReshaping#noteCompacted]
record DirtyPart(
    PartitionLog log,
    long from,
    List<Segment> segments,
    long end,
    long lastOffset,
    long cleanBytes,
    long dirtyBytes,
    int revision) {
  /// The minimum size at which the active segment is worth rolling.
  private static final int MIN_BYTES_TO_ROLL = 128 << 10;

  /// Returns the compactable part of a log that is compacted up to `compactedTo`; empty if there is
  /// none.
  ///
  /// @param revision the log's revision from before `compactedTo` was read
  static Optional<DirtyPart> of(PartitionLog log, int revision, long compactedTo, long nowMs) {
    return sealed(log, revision, compactedTo, nowMs).filter(part -> part.dirtyBytes > 0);
  }

  /// Returns the compactable part, even if all of it is already compacted.
  static Optional<DirtyPart> sealed(PartitionLog log, int revision, long compactedTo, long nowMs) {
    LogView view = log.view();
    // The high watermark has to be read first: see LogView.
    long committed = view.committedOffset();
    long bound = Math.min(committed, log.firstUnstableOffset());
    LogSegments segments = view.segments();
    long minLagMs = view.config().compaction().minLagMs();
    // While the log is being reset, it may seem to start beyond its end.
    long from = Math.max(view.startOffset(), Math.min(compactedTo, view.endOffset()));
    long held = log.reshaping().holds().recordsFrom();
    int count = 0;
    while (count < segments.count() - 1) {
      Segment segment = segments.get(count);
      long end = segments.get(count + 1).baseOffset();
      boolean isTooYoung =
          end > from && minLagMs > 0 && nowMs - segment.retentionTimestamp() < minLagMs;
      if (end > bound || (end > held && end > from) || isTooYoung) {
        break;
      }
      count++;
    }
    long clean = bytesUpTo(from, segments, count);
    long dirty = bytesUpTo(Long.MAX_VALUE, segments, count) - clean;
    long end = segments.get(count).baseOffset();
    return count == 0
        ? Optional.empty()
        : Optional.of(
            new DirtyPart(
                log, from, segments.subList(0, count), end, bound - 1, clean, dirty, revision));
  }

  double ratio() {
    return share(dirtyBytes, cleanBytes);
  }

  private static double share(long dirty, long clean) {
    return dirty == 0 ? 0 : (double) dirty / (dirty + clean);
  }

  /// Whether the log has enough to compact, or a record that may not wait any longer.
  boolean isDue(long nowMs) {
    return ratio() > log.config().compaction().minDirtyRatio() || isOverdue(nowMs);
  }

  /// Whether a record has waited for `max.compaction.lag.ms`.
  boolean isOverdue(long nowMs) {
    long maxLagMs = log.config().compaction().maxLagMs();
    for (int i = clean().size(); i < segments.size() && dirtyBytes > 0; i++) {
      if (nowMs - segments.get(i).oldestMs() > maxLagMs) {
        return true;
      }
    }
    return false;
  }

  /// The segments below `from`.
  List<Segment> clean() {
    int count = 0;
    while (count < segments.size() && endOf(count) <= from) {
      count++;
    }
    return segments.subList(0, count);
  }

  private long endOf(int index) {
    return index + 1 < segments.size() ? segments.get(index + 1).baseOffset() : end;
  }

  /// The clean segments whose [SegmentAges] have to be read for [#expired].
  List<Segment> unread() {
    return clean().stream().filter(each -> AgeScan.known(each, lastOffset) == null).toList();
  }

  /// Returns the clean segments up to the last one with an expired record: a tombstone past
  /// `delete.retention.ms`, or a record past `retention.ms` that shares its segment with much newer
  /// ones. Empty if none is known.
  Optional<DirtyPart> expired(long nowMs) {
    LogConfig config = log.config();
    List<Segment> clean = clean();
    int count = 0;
    boolean isFirst = hasRetention(config);
    long held = log.reshaping().holds().tombstonesFrom();
    for (int i = 0; i < clean.size(); i++) {
      SegmentAges ages = AgeScan.known(clean.get(i), lastOffset);
      if (ages != null
          && nowMs >= ages.horizonMs()
          && endOf(i) <= held
          && log.reshaping().holds().requestPurge(ages.horizonOffset())) {
        count = i + 1;
      }
      if (isFirst && (ages == null || ages.firstRecordMs() != SegmentAges.NEVER)) {
        isFirst = false;
        boolean isLate =
            ages != null && isPastRetention(config, ages.firstRecordMs(), nowMs - spanMs(config));
        count = isLate && endOf(i) <= held ? i + 1 : count;
      }
    }
    return count == 0
        ? Optional.empty()
        : Optional.of(
            new DirtyPart(
                log,
                from,
                clean.subList(0, count),
                endOf(count - 1),
                lastOffset,
                cleanBytes,
                0,
                revision));
  }

  /// Whether `retention.ms` applies.
  static boolean hasRetention(LogConfig config) {
    return config.retention().isDeleting() && config.retention().ms() >= 0;
  }

  static boolean isPastRetention(LogConfig config, long timestamp, long nowMs) {
    return hasRetention(config)
        && timestamp >= 0
        && nowMs > timestamp
        && nowMs - timestamp > config.retention().ms();
  }

  /// The maximum age difference between the records of a merged segment. Retention uses the newest
  /// record, so the oldest outlives `retention.ms` by up to this time.
  static long spanMs(LogConfig config) {
    return Math.min(config.segments().ms(), config.retention().ms());
  }

  /// Whether the log would be due if its active segment were rolled. Otherwise a log with little
  /// traffic would keep everything for a week (`segment.ms`).
  static boolean isWorthRolling(PartitionLog log, long compactedTo) {
    LogSegments segments = log.view().segments();
    long active = segments.active().sizeInBytes();
    if (active < MIN_BYTES_TO_ROLL || log.config().compaction().minLagMs() > 0) {
      return false;
    }
    int sealed = segments.count() - 1;
    long clean = bytesUpTo(compactedTo, segments, sealed);
    long dirty = bytesUpTo(Long.MAX_VALUE, segments, sealed) - clean + active;
    return share(dirty, clean) > log.config().compaction().minDirtyRatio();
  }

  /// Returns the total size of the segments that end at or before `offset`, among the first
  /// `count`, which are all sealed.
  private static long bytesUpTo(long offset, LogSegments segments, int count) {
    long bytes = 0;
    for (int i = 0; i < count && segments.get(i + 1).baseOffset() <= offset; i++) {
      bytes += segments.get(i).sizeInBytes();
    }
    return bytes;
  }
}
