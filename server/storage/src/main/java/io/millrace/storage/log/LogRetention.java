package io.millrace.storage.log;

import io.millrace.host.DiskFullException;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.health.LogDirectoryFailedException;
import io.millrace.storage.health.LogFileLimit;
import io.millrace.storage.segment.LogSegments;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the oldest segments of a log, by `retention.ms`, `retention.bytes` and the log start
/// offset. Segments with records that are not committed stay. Also rolls the active segment when it
/// is old, so that the records of a log without traffic do not stay forever.
public final class LogRetention {
  private static final Logger LOG = LoggerFactory.getLogger(LogRetention.class);

  /// The minimum age of a segment that is rolled because its records were already old on arrival.
  /// Otherwise a copy of old data would be compacted over and over.
  private static final long MIN_MS_TO_ROLL = 60_000;

  private LogRetention() {}

  /// Deletes the segments that have outlived their retention. Returns how many. The active one
  /// stays if there is no space for another.
  static int run(LogState state, LogHome home, long nowMs) throws LogDirectoryFailedException {
    rollIfOld(state, home, nowMs);
    LogConfig.Retention config = state.config().retention();
    int count =
        seal(
            state,
            home,
            deletable(
                state.segments(), config, state.startOffset(), state.deletableOffset(), nowMs),
            nowMs);
    if (count > 0) {
      deleteFirst(state, home, count);
    }
    return count;
  }

  /// Returns the offset at which the local retention lets a tiered log begin, at most `bound`. An
  /// expired active segment is rolled, because it may not be uploaded before.
  static long uploadedEnd(
      LogState state, LogHome home, LogConfig.Retention local, long bound, long nowMs)
      throws LogDirectoryFailedException {
    long limit = Math.min(bound, state.committedOffset());
    int count = deletable(state.segments(), local, state.startOffset(), limit, nowMs);
    if (count == state.segments().count()) {
      count = seal(state, home, count, nowMs);

    } else if (state.segments().count() == 1
        && isExpired(state.segments().active(), local, nowMs)) {
      rollToShrink(state, home, nowMs);
    }
    return state.segments().get(count).baseOffset();
  }

  /// Deletes the segments before the one that holds `offset`.
  static void deleteBelow(LogState state, LogHome home, long offset)
      throws LogDirectoryFailedException {
    LogSegments segments = state.segments();
    deleteFirst(state, home, segments.indexOf(Math.max(offset, segments.first().baseOffset())));
  }

  /// Rolls the active segment if it is among the first `count`. Returns how many of them are
  /// sealed.
  private static int seal(LogState state, LogHome home, int count, long nowMs)
      throws LogDirectoryFailedException {
    try {
      if (count == state.segments().count()) {
        state.rollToDelete(nowMs);
      }
      return count;
    } catch (DiskFullException e) {
      return count - 1;
    } catch (IOException e) {
      throw home.failure().happen(e);
    }
  }

  private static void deleteFirst(LogState state, LogHome home, int count)
      throws LogDirectoryFailedException {
    try {
      home.deletions()
          .addSegments(state.replace(0, count), state.config().retention().fileDeleteDelayMs());
    } catch (IOException e) {
      throw home.failure().happen(e);
    }
  }

  private static boolean tryRoll(LogState state, long nowMs) throws IOException {
    try {
      state.roll(state.endOffset(), nowMs);
      return true;
    } catch (DiskFullException e) {
      return false;
    }
  }

  /// Whether the first segment may be deleted before it expires.
  public static boolean mayDeleteEarly(LogView log) {
    LogConfig.Retention config = log.config().retention();
    LogSegments segments = log.segments();
    return config.isEarly()
        && config.isDeleting()
        && segments.count() > 1
        && segments.get(1).baseOffset() <= log.committedOffset();
  }

  /// Deletes `first` before it expires, and frees its space immediately. Returns false if it is no
  /// longer the first segment, or may not be deleted.
  static boolean deleteEarly(LogState state, LogHome home, Segment first)
      throws LogDirectoryFailedException {
    if (state.segments().first() != first || !mayDeleteEarly(state)) {
      return false;
    }
    try {
      home.deletions().addSegments(state.replace(0, 1), 0);
      return true;
    } catch (IOException e) {
      throw home.failure().happen(e);
    }
  }

  /// Appends also roll, by record timestamps. Without appends, the age of the segment itself
  /// counts, because records may have been old on arrival.
  private static void rollIfOld(LogState state, LogHome home, long nowMs)
      throws LogDirectoryFailedException {
    Segment active = state.segments().active();
    boolean isOld = nowMs - active.createdMs() > state.config().segments().ms();
    if (!isOld && !isLagging(active, state.config(), nowMs)) {
      return;
    }
    if (state.config().retention().isCompacting() || state.isTiered()) {
      rollToShrink(state, home, nowMs);
    } else {
      roll(state, home, nowMs);
    }
  }

  /// Whether the active segment must be rolled to meet `max.compaction.lag.ms`. That happens early
  /// enough for its last record to wait out `min.compaction.lag.ms`, as far as the two settings
  /// allow.
  public static boolean isLagging(Segment active, LogConfig config, long nowMs) {
    if (!config.retention().isCompacting() || active.sizeInBytes() == 0) {
      return false;
    }
    long maxLagMs = config.compaction().maxLagMs();
    long ms = Math.max(maxLagMs - config.compaction().minLagMs(), maxLagMs / 10);
    return nowMs - active.oldestMs() > ms
        && nowMs - active.createdMs() > Math.min(ms, MIN_MS_TO_ROLL);
  }

  /// Rolls the active segment for its compaction or upload, which a nearly full disk needs most.
  static void rollToShrink(LogState state, LogHome home, long nowMs)
      throws LogDirectoryFailedException {
    try (LogFileLimit.Exemption _ = state.exemptToShrink()) {
      roll(state, home, nowMs);
    }
  }

  /// Rolls the active segment if it has records and there is space. A large one needs less free
  /// space, because its compaction or upload may free more than the roll takes.
  private static void roll(LogState state, LogHome home, long nowMs)
      throws LogDirectoryFailedException {
    int bytes = state.segments().active().sizeInBytes();
    if (bytes > 0
        && (bytes >= LogFileLimit.LARGE_SEGMENT_BYTES || home.reserve().logFiles().admitsOptional())
        && home.segments().allowsEarlyRoll(state.segments().count())) {
      rollBeyondBudget(state, home, nowMs);
    }
  }

  static void rollBeyondBudget(LogState state, LogHome home, long nowMs)
      throws LogDirectoryFailedException {
    try {
      if (state.segments().active().sizeInBytes() > 0 && !tryRoll(state, nowMs)) {
        LOG.debug("no space for another segment of {}", state);
      }
    } catch (IOException e) {
      throw home.failure().happen(e);
    }
  }

  /// How many segments to delete, from the first one on. If the active segment is among them, the
  /// log has to be rolled first.
  static int deletable(
      LogSegments segments,
      LogConfig.Retention config,
      long logStartOffset,
      long bound,
      long nowMs) {
    int count = 0;
    long excess = excessBytes(segments, config);
    while (count < segments.count()) {
      Segment segment = segments.get(count);
      boolean isActive = count == segments.count() - 1;
      long end =
          isActive ? segment.nextOffset(segment.end()) : segments.get(count + 1).baseOffset();
      int size = segment.sizeInBytes();
      if (end > bound || (isActive && size == 0)) {
        break;
      }
      boolean isOutOfRange = !isActive && end <= logStartOffset;
      if (!isOutOfRange && !isExpired(segment, config, nowMs) && !(excess >= size && excess >= 0)) {
        break;
      }
      excess -= size;
      count++;
    }
    return count;
  }

  /// The number of bytes by which the log exceeds `retention.bytes`; negative if it does not.
  private static long excessBytes(LogSegments segments, LogConfig.Retention config) {
    return config.isDeleting() && config.bytes() >= 0
        ? segments.sizeInBytes() - config.bytes()
        : -1;
  }

  private static boolean isExpired(Segment segment, LogConfig.Retention config, long nowMs) {
    return config.isDeleting()
        && config.ms() >= 0
        && nowMs - segment.retentionTimestamp() > config.ms();
  }
}
