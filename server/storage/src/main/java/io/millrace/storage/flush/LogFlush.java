package io.millrace.storage.flush;

import io.millrace.host.Clock;
import io.millrace.storage.checkpoint.FlushPoint;
import io.millrace.storage.file.Durability;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.LogState;
import io.millrace.storage.segment.LogSegments;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.WriteBehind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Tracks how far a log is on stable storage, and whether it is queued for a flush. Part of
/// [LogState].
public final class LogFlush {
  private final Clock clock;
  private final Flusher flusher;
  private final FlushedLog log;
  private final Path path;
  private final ByteBuffer name;

  /// The point up to which the log is durable. Read without the lock.
  private volatile FlushPoint point;

  /// The point up to which the segments are forced. The data from here to `point` is in the
  /// journal.
  private FlushPoint forced;

  /// Whether the log waits in the flusher's queue.
  private boolean isQueued;

  /// Whether the name of the log's directory is not durable yet. The first flush makes it durable.
  private boolean isDirectoryNew;

  /// Whether the `flush.ms` timer is running, since `unflushedSinceNanos`.
  private boolean isAging;

  /// When the oldest unflushed append was made.
  private long unflushedSinceNanos;

  private boolean isOver;

  private int truncations;
  private FlushTerm term = new FlushTerm();

  public LogFlush(
      Clock clock,
      Flusher flusher,
      FlushedLog log,
      Path path,
      boolean isDirectoryNew,
      Segment active) {
    this.clock = clock;
    this.flusher = flusher;
    this.log = log;
    this.path = path;
    this.name = JournalFrame.nameOf(path);
    this.isDirectoryNew = isDirectoryNew;
    this.point = FlushPoint.atEndOf(active);
    this.forced = point;
  }

  public FlushPoint point() {
    return point;
  }

  /// The number of times the log was truncated.
  public int truncations() {
    return truncations;
  }

  /// Returns the writer for appends that may stay in memory; null if they may not. Without the
  /// journal, an acknowledged record has to be in the page cache to survive the end of the process.
  public @Nullable WriteBehind writeBehind(LogConfig config) {
    return config.flushing().durability() == Durability.FSYNC ? flusher.writeBehind() : null;
  }

  /// Queues the log if its configuration requires a flush now.
  public void requestIfDue(LogConfig config, long endOffset) {
    if (isQueued) {
      return;
    }
    long unflushed = endOffset - point.offset();
    if (config.flushing().durability() == Durability.FSYNC
        ? unflushed > 0
        : unflushed >= config.flushing().messages()) {
      request();
    } else if (config.flushing().ms() != Long.MAX_VALUE && unflushed > 0 && !isAging) {
      isAging = true;
      unflushedSinceNanos = clock.nanos();
    }
  }

  /// Queues the log.
  public void request() {
    if (!isQueued) {
      isQueued = true;
      flusher.enqueue(log);
    }
  }

  /// Queues the log if `flush.ms` have passed since an append.
  public void requestIfOld(LogConfig config) {
    long ageNanos = clock.nanos() - unflushedSinceNanos;
    if (isAging && ageNanos >= TimeUnit.MILLISECONDS.toNanos(config.flushing().ms())) {
      request();
    }
  }

  /// Begins a flush. Returns the data of these segments that is not durable; empty if there is
  /// none.
  ///
  /// @param inSegments whether data that is only in the journal counts as not durable. If false,
  ///   the flusher has dequeued the log
  public Optional<Unflushed> begin(LogSegments segments, boolean inSegments) {
    isQueued &= inSegments;
    isAging = false;
    FlushPoint end = FlushPoint.atEndOf(segments.active());
    FlushPoint known = inSegments ? forced : point;
    boolean isAllDurable = end.segment() == known.segment() && end.position() == known.position();
    if (isAllDurable || isOver) {
      return Optional.empty();
    }
    List<Segment> unflushed = new ArrayList<>(2);
    boolean hasNewFiles = false;
    for (int i = segments.count() - 1; i >= 0 && !segments.get(i).isDurable(); i--) {
      Segment segment = segments.get(i);
      if (segment.baseOffset() < forced.segment().baseOffset()) {
        break;
      }
      unflushed.add(segment);
      hasNewFiles |= !segment.isNameDurable();
    }
    return Optional.of(
        new Unflushed(
            path, isDirectoryNew, hasNewFiles, unflushed.reversed(), point, end, name, term));
  }

  /// Ends a successful flush: moves the flush point. Returns whether it has advanced.
  ///
  /// @param inSegments true if the segments were forced, false if the data went to the journal
  public boolean end(Unflushed flushed, boolean inSegments) {
    FlushPoint end = flushed.end();
    if (flushed.term() != term || end.segment().isReplaced()) {
      return false;
    }
    if (inSegments) {
      noteForced(flushed);
    }
    if (isAfter(forced, point) && isAfter(forced, end)) {
      throw new IllegalStateException(
          "%s is forced up to offset %d, but durable only up to %d"
              .formatted(path, forced.offset(), point.offset()));
    }
    if (!isAfter(end, point)) {
      return false;
    }
    point = end;
    return true;
  }

  private void noteForced(Unflushed flushed) {
    isDirectoryNew = false;
    for (Segment segment : flushed.segments()) {
      segment.markNameDurable();
      if (segment != flushed.end().segment()) {
        segment.markDurable();
      }
    }
    if (isAfter(flushed.end(), forced)) {
      forced = flushed.end();
    }
  }

  /// Whether a point comes after another. The beginning of a segment comes after the end of the one
  /// before it, although both have the same offset.
  private static boolean isAfter(FlushPoint point, FlushPoint other) {
    return point.offset() > other.offset()
        || (point.offset() == other.offset()
            && point.segment().baseOffset() > other.segment().baseOffset());
  }

  /// Ends a failed flush. Returns true if the failure is harmless, because the log no longer has
  /// the same segments. Their replacements are then flushed next.
  public boolean abandon(Unflushed unflushed, LogSegments segments) {
    if (isOver) {
      return true;
    }
    if (unflushed.term() == term && segments.containsAll(unflushed.segments())) {
      return false;
    }
    request();
    return true;
  }

  /// Ends all flushing, because everything is durable or the files are no longer needed. The files
  /// may be renamed from now on.
  public void finish() {
    isOver = true;
    term.end();
  }

  /// Forces the sealed segments that are not flushed yet. A truncation needs this, since it moves
  /// the flush point past them.
  public void forceSealed(List<Segment> segments) throws IOException {
    for (Segment segment : segments) {
      if (segment.baseOffset() >= forced.segment().baseOffset() && !segment.isDurable()) {
        segment.force(true);
        segment.markNameDurable();
        segment.markDurable();
      }
    }
  }

  /// Notes that the log was truncated, and that its segments are durable up to the end of `active`.
  public void noteTruncated(Segment active) {
    truncations++;
    term.end();
    term = new FlushTerm();
    point = FlushPoint.atEndOf(active);
    forced = point;
  }
}
