package io.millrace.storage.flush;

import io.millrace.host.Clock;
import io.millrace.storage.checkpoint.FlushPoint;
import io.millrace.storage.file.Durability;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.LogState;
import io.millrace.storage.segment.CacheUse;
import io.millrace.storage.segment.LogSegments;
import io.millrace.storage.segment.RecentReads;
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

/// Tracks how far a log is on stable storage, and sends its appends there: through a [Round] of the
/// journal, or through the [SegmentForcer]. Part of [LogState], and used under its lock.
public final class LogFlush implements FlushSteps {
  /// A log that needs no flush is forced after this many bytes, so that its roll has little to
  /// write.
  private static final int MAX_UNFORCED_BYTES = 8 << 20;

  private final Clock clock;
  private final Flusher flusher;
  private final FlushedLog log;
  private final Path path;
  private final byte[] name;
  private final DirectoryLoad.Share load;

  /// Has the point up to which the log is durable. Read without the lock.
  private volatile FlushTerm term;

  /// The point up to which the segments are forced. The durable data after it is in the journal.
  private FlushPoint forced;

  /// Ends at the point up to which the log is durable or in a round.
  private Flush last;

  /// Whether the log waits for the forcer, and for space in a round. Meanwhile it adds to no round.
  private boolean awaitsForce;

  private boolean awaitsRound;

  /// Whether a flush was requested during such a wait.
  private boolean isRequested;

  /// Whether the next flush must not use the journal.
  private boolean needsForce;

  /// Whether the name of the log's directory is not durable yet. The first flush makes it durable.
  private boolean isDirectoryNew;

  /// Whether the `flush.ms` timer is running, since `unflushedSinceNanos`.
  private boolean isAging;

  /// When the oldest unflushed append was made.
  private long unflushedSinceNanos;

  /// The offsets of the first and the last abort marker since all were flushed. Read without the
  /// lock.
  private volatile long firstAbort;

  private volatile long lastAbort;

  private boolean isOver;

  private int truncations;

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
    this.load = flusher.load().new Share();
    beginTerm(active);
  }

  private void beginTerm(Segment active) {
    lastAbort = -1;
    forced = FlushPoint.atEndOf(active);
    term = new FlushTerm(forced);
    last = new Flush(log, path, term, forced);
  }

  public FlushPoint point() {
    return term.point();
  }

  /// An abort marker is flushed in every durability mode. If a power loss took it, the next commit
  /// of its producer would make the aborted records visible.
  public void noteAbort(long offset) {
    if (lastAbort < point().offset()) {
      firstAbort = offset;
    }
    lastAbort = offset;
  }

  /// An offset at or below the first abort marker that is not flushed; `Long.MAX_VALUE` without
  /// one.
  public long unflushedAbort() {
    long flushed = point().offset();
    return lastAbort < flushed ? Long.MAX_VALUE : Math.max(flushed, firstAbort);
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

  /// Returns how the bytes of the next append are to be written.
  public CacheUse cacheUse(Segment active, RecentReads readers, long nowNanos) {
    if (forced.segment() != active) {
      return CacheUse.AFTER_ROLL;
    }
    return load.prefersDirectIo() ? readers.need(nowNanos) : CacheUse.PAGE_CACHE;
  }

  /// Flushes the batches that were just appended, if the configuration requires it. The caller
  /// calls [#wake] soon.
  public void noteAppended(LogConfig config, Segment active, ByteBuffer batches, long nowNanos) {
    load.noteAppended(batches.remaining(), nowNanos);
    requestIfDue(config, active, batches);
  }

  /// Starts the round with the appended batches.
  public void wake() {
    if (awaitsRound || last.end.isAfter(point())) {
      flusher.wake();
    }
  }

  /// Flushes the log if its configuration requires that now.
  public void requestIfDue(LogConfig config, Segment active) {
    requestIfDue(config, active, null);
    wake();
  }

  private void requestIfDue(LogConfig config, Segment active, @Nullable ByteBuffer appended) {
    long unflushed = active.nextOffset(active.end()) - last.end.offset();
    LogConfig.Flushing rules = config.flushing();
    if (rules.durability() == Durability.FSYNC
        || unflushed >= rules.messages()
        || lastAbort >= last.end.offset()
        || (!awaitsForce && active.sizeInBytes() - last.end.position() > MAX_UNFORCED_BYTES)) {
      send(active, appended);
    } else if (rules.ms() != Long.MAX_VALUE && unflushed > 0 && !isAging) {
      isAging = true;
      unflushedSinceNanos = clock.nanos();
    }
  }

  /// Flushes the log up to the end of its active segment.
  public void request(Segment active) {
    send(active, null);
    wake();
  }

  /// Flushes the log if `flush.ms` have passed since an append.
  public void requestIfOld(LogConfig config, Segment active) {
    long ageNanos = clock.nanos() - unflushedSinceNanos;
    if (isAging && ageNanos >= TimeUnit.MILLISECONDS.toNanos(config.flushing().ms())) {
      request(active);
    }
  }

  /// @param appended the last bytes of the segment, if they are at hand
  private void send(Segment active, @Nullable ByteBuffer appended) {
    isAging = false;
    isRequested = awaitsForce || awaitsRound;
    boolean isSameSegment = last.end.segment() == active;
    int size = active.sizeInBytes() - last.end.position();
    if (isRequested || isOver || (isSameSegment && size == 0 && !needsForce)) {
      return;
    }
    boolean suitsJournal =
        isSameSegment
            && !isDirectoryNew
            && active.isNameDurable()
            && size <= flusher.maxEntryBytes();
    if (needsForce
        || !suitsJournal
        || load.bypassesJournal()
        || !tryAddToRound(
            active, appended != null && appended.remaining() == size ? appended : null)) {
      needsForce = false;
      awaitsForce = true;
      flusher.forcer().enqueue(log);
    }
  }

  private boolean tryAddToRound(Segment active, @Nullable ByteBuffer bytes) {
    try {
      Flush added = flusher.queue().add(last, name, FlushPoint.atEndOf(active), bytes);
      awaitsRound = added == null;
      last = added == null ? last : added;
      return true;
    } catch (IOException e) {
      return false; // Forcing the segment hits the same error, and handles it.
    }
  }

  @Override
  public void resumeAfterRound(LogSegments segments) {
    awaitsRound = false;
    request(segments.active());
  }

  @Override
  public void resumeAfterForce(LogSegments segments) {
    awaitsForce = false;
    if (isRequested) {
      request(segments.active());
    }
  }

  @Override
  public void forceInstead(Flush dropped, LogSegments segments) {
    if (dropped.term == term && dropped.end.isAfter(point())) {
      needsForce = true;
      request(segments.active());
    }
  }

  @Override
  public Optional<Unflushed> beginForce(LogSegments segments) {
    FlushPoint end = FlushPoint.atEndOf(segments.active());
    if (isOver || (end.segment() == forced.segment() && end.position() == forced.position())) {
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
        new Unflushed(path, isDirectoryNew, hasNewFiles, unflushed.reversed(), end, term));
  }

  @Override
  public boolean endForce(Unflushed flushed) {
    FlushPoint end = flushed.end();
    if (flushed.term() != term || end.segment().isReplaced()) {
      return false;
    }
    isDirectoryNew = false;
    for (Segment segment : flushed.segments()) {
      segment.markNameDurable();
      if (segment != flushed.end().segment()) {
        segment.markDurable();
      }
    }
    if (end.isAfter(forced)) {
      forced = end;
    }
    if (end.isAfter(last.end)) {
      last = new Flush(log, path, term, end);
    }
    return term.advance(end);
  }

  @Override
  public boolean isOutdated(Unflushed unflushed, LogSegments segments) {
    return isOver || unflushed.term() != term || !segments.containsAll(unflushed.segments());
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
    beginTerm(active);
  }
}
