package io.millrace.storage.log;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.storage.checkpoint.CompactedOffset;
import io.millrace.storage.checkpoint.StartOffset;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.health.LogDirectoryFailedException;
import io.millrace.storage.health.LogDirectoryFullException;
import io.millrace.storage.health.LogFileLimit;
import io.millrace.storage.producer.LogFiles;
import io.millrace.storage.producer.ProducerReplay;
import io.millrace.storage.producer.ProducerSnapshot;
import io.millrace.storage.segment.CorruptIndexException;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.IndexedPrefix;
import io.millrace.storage.segment.LinkedSegments;
import io.millrace.storage.segment.LogSegments;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentScanner;
import io.millrace.storage.segment.TransactionIndex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Truncates a log at an offset, or resets it. A follower does so when its log diverges from the
/// leader's. Each instance is used once.
///
/// Until the next checkpoint, the last one claims more durable data than exists, which would look
/// like damage after a crash. So the truncation writes a marker file before it changes anything,
/// and removes it once there is a new checkpoint. Recovery scans the whole log if it finds the
/// marker.
final class LogTruncation {
  private static final Logger LOG = LoggerFactory.getLogger(LogTruncation.class);

  /// A longer truncation replays the producers, instead of reading what it removes.
  private static final long MAX_INSPECTED_BYTES = 256 << 20;

  private final LogHome home;
  private final Disk disk;
  private final Path path;
  private final LogState state;

  /// Whether the log has changed. Every step that may hit a full disk comes before that.
  private boolean hasBegun;

  /// A planned truncation or reset.
  ///
  /// @param offset the batch that holds it and all later ones are removed
  /// @param isReset whether everything is removed; the log then starts and ends at `offset`
  /// @param staysCompacted whether the [CompactedOffset] still holds afterwards
  /// @param producers for a reset, the snapshot of the producers as of `offset`
  record Cut(
      long offset, boolean isReset, boolean staysCompacted, Optional<ByteBuffer> producers) {}

  private LogTruncation(LogHome home, Path path, LogState state) {
    this.home = home;
    this.disk = home.host().disk();
    this.path = path;
    this.state = state;
  }

  /// Removes the batch that holds the offset and all after it. If the log begins there, everything
  /// is removed, as for a reset. The caller then releases the lock and calls [#end]. Throws a
  /// [LogDirectoryFullException] if there is no space, and a [DamagedBatchException] if the
  /// remaining part must be repaired first; in both cases the log is unchanged.
  static LogTruncation run(LogHome home, Path path, LogState state, Cut cut, LookUps lookUps)
      throws LogDirectoryFailedException, LogDirectoryFullException, DamagedBatchException {
    LogTruncation truncation = new LogTruncation(home, path, state);
    LogFileLimit limit = home.reserve().logFiles();
    if (!cut.isReset() && !limit.mayExempt(state.segments().active().sizeInBytes())) {
      throw home.reserve().refusal();
    }
    // A refusal halfway would fail the directory.
    try (LogFileLimit.Exemption _ = limit.exempt(path)) {
      state.segments().active().file().drain();
      truncation.mark(cut);
      long first = state.segments().first().baseOffset();
      if (cut.isReset() || cut.offset() <= first) {
        truncation.resetTo(cut, !cut.isReset() && cut.offset() == first);
      } else {
        truncation.cutAt(cut.offset(), lookUps);
      }
      home.flusher().forget(path);
      return truncation;
    } catch (DiskFullException e) {
      if (truncation.hasBegun) {
        throw home.failure().happen(e);
      }
      // Housekeeping removes the mark, which would keep the next start from noticing a loss.
      home.checkpoints().noteMark(path);
      throw home.reserve().refuse(e);
    } catch (DamagedBatchException e) {
      if (truncation.hasBegun) {
        throw home.failure().happen(e);
      }
      home.checkpoints().noteMark(path);
      throw e;
    } catch (IOException e) {
      throw home.failure().happen(e);
    }
  }

  private void mark(Cut cut) throws IOException {
    LogMarks.requireScan(disk, path);
    if (!cut.staysCompacted()) {
      CompactedOffset.forget(disk, path);
    }
    if (cut.offset() < state.startOffset()) {
      StartOffset.forget(disk, path);
    }
    disk.forceDirectory(path);
  }

  /// Writes the checkpoint that reflects the truncation. Takes the locks of all logs to read their
  /// states.
  void end() throws IOException {
    LogMarks.settle(home, path);
  }

  private void cutAt(long offset, LookUps lookUps) throws IOException {
    LogSegments segments = state.segments();
    int index = segments.indexOf(offset);
    // The flushed point will be the end of the log.
    state.flush().forceSealed(segments.subList(0, index));
    Segment last = segments.get(index);
    int position = lookUps.positionOf(last, offset);
    IndexedPrefix prefix =
        position == 0 || LinkedSegments.contains(disk, path, last.baseOffset())
            ? IndexedPrefix.NONE
            : read(last, file -> IndexedPrefix.find(last, file, position));
    // At position 0, the whole segment is removed.
    long end =
        position > 0
            ? read(last, file -> ensureReadable(last, file, prefix.position(), position))
            : last.baseOffset();
    boolean keepsProducers =
        hasNoProducers(segments.subList(index, segments.count()), position, end);
    if (!keepsProducers) {
      ensureProducersReadable(end);
    }
    TransactionIndex transactions = checkedTransactionIndex(last);
    transactions.file().writePending();
    requireSpaceToCopy(last, position);
    // The shortened segment gets a new descriptor, which would not report a write error that
    // another task's fsync has just consumed.
    last.force(false);
    hasBegun = true;
    deleteLater(state.replace(index + 1, segments.count()));
    if (index + 1 < segments.count()) {
      // If these segments reappeared after a crash, the gap before them would look like data loss.
      disk.forceDirectory(path);
    }
    int checksum = transactions.truncateTo(offset);
    last.truncateFile(position);
    Segment cut = prefix.open(disk, path, last, transactions.file().count(), checksum);
    addBatches(cut, position);
    state.endWith(cut, removeSnapshotsAbove(cut.nextOffset(cut.end())), keepsProducers);
    last.file().retire();
  }

  private interface Reading<T> {
    T from(Disk.File file) throws IOException;
  }

  /// Reads a segment, in which an unreadable sector counts as damage.
  private static <T> T read(Segment segment, Reading<T> reading) throws IOException {
    Disk.File file = segment.file().acquirePartlyReadable();
    try {
      return reading.from(file);
    } finally {
      segment.file().release();
    }
  }

  /// Whether no offset from `end` on has had a producer id. The producer state then stays, which
  /// saves a replay: without snapshots that would read the whole log. So each offset must have an
  /// intact record, since a lost batch may have ended a transaction.
  private static boolean hasNoProducers(List<Segment> removed, int firstPosition, long end)
      throws IOException {
    long bytes = removed.stream().mapToLong(Segment::sizeInBytes).sum() - firstPosition;
    if (bytes > MAX_INSPECTED_BYTES) {
      return false;
    }
    long[] next = {end};
    SegmentScanner.Visitor plain =
        (window, at, _, _) -> {
          boolean isPlain =
              BatchHeader.baseOffset(window, at) == next[0]
                  && BatchHeader.recordCount(window, at) > BatchHeader.lastOffsetDelta(window, at)
                  && !BatchHeader.hasProducerId(window, at);
          next[0] = BatchHeader.lastOffset(window, at) + 1;
          return isPlain;
        };
    for (Segment segment : removed) {
      int from = segment == removed.getFirst() ? firstPosition : 0;
      int size = segment.sizeInBytes();
      try {
        int stop =
            read(
                segment,
                file ->
                    new SegmentScanner(file, size)
                        .scan(from, size, segment.baseOffset(), true, plain));
        if (stop < size || next[0] != segment.nextOffset(segment.end())) {
          return false;
        }
      } catch (NoSuchFileException e) {
        return false;
      }
    }
    return true;
  }

  /// A segment that is hard-linked from another directory is truncated by copying the part to keep.
  private void requireSpaceToCopy(Segment segment, int size) throws IOException {
    if (LinkedSegments.contains(disk, path, segment.baseOffset())
        && disk.space(path).usableBytes() < size + LogFileLimit.MIN_FREE_BYTES) {
      throw new DiskFullException("no space to copy the start of " + segment);
    }
  }

  /// Returns the new log end offset, found by following the batch headers from `from` on. A damaged
  /// header, including that of the first batch to remove, would end the log too early, so all are
  /// verified.
  private static long ensureReadable(Segment segment, Disk.File file, int from, int size)
      throws IOException {
    SegmentScanner headers = new SegmentScanner(file, size);
    int end = headers.scan(from, size, segment.baseOffset(), false, (_, _, _, _) -> true);
    boolean[] isWhole = {size == segment.sizeInBytes()};
    if (end == size && !isWhole[0]) {
      new SegmentScanner(file, segment.sizeInBytes())
          .scan(
              size,
              segment.sizeInBytes(),
              headers.expectedOffset(),
              true,
              (_, _, _, _) -> {
                isWhole[0] = true;
                return false;
              });
    }
    if (end != size || !isWhole[0]) {
      throw new DamagedBatchException(segment, end);
    }
    return headers.expectedOffset();
  }

  /// The producer state is rebuilt after the truncation, when it is too late to wait for a repair.
  private void ensureProducersReadable(long end) throws IOException {
    new ProducerReplay(
            disk,
            path,
            state.segments().toList(),
            home.host().clock().wallMs(),
            state.producers().emptyCopy())
        .load(LogFiles.listed(disk, path), end)
        .runUpTo(end, (segment, transaction) -> {});
  }

  private TransactionIndex checkedTransactionIndex(Segment segment) throws IOException {
    try {
      segment.transactionIndex().check(segment.baseOffset(), segment.nextOffset(segment.end()));
    } catch (CorruptIndexException | NoSuchFileException e) {
      LOG.warn("{}: {}; rebuilding the index", path, e.getMessage());
      state.rebuildTransactionIndex(state.replayTo(segment.baseOffset()));
    }
    return segment.transactionIndex();
  }

  /// Adds the batches of the file up to byte `size`, and makes its truncation durable.
  private void addBatches(Segment cut, int size) throws IOException {
    int interval = state.config().segments().indexIntervalBytes();
    SegmentScanner.Visitor adding =
        (window, at, _, bytes) -> {
          cut.add(
              bytes,
              BatchHeader.lastOffset(window, at),
              BatchHeader.maxTimestamp(window, at),
              interval);
          return true;
        };
    int end =
        read(
            cut,
            file ->
                new SegmentScanner(file, size)
                    .scan(cut.sizeInBytes(), size, cut.baseOffset(), false, adding));
    if (end < size) {
      throw new DamagedBatchException(cut, end);
    }
    Disk.File file = cut.file().acquire();
    try {
      file.force();
    } finally {
      cut.file().release();
    }
  }

  /// @param keepsSnapshot whether a snapshot at the offset still holds
  private void resetTo(Cut cut, boolean keepsSnapshot) throws IOException {
    long offset = cut.offset();
    if (cut.producers().isPresent()) {
      // This comes first, since it needs space, and no crash may leave the segment without it.
      SmallFile.replace(
          disk, ProducerSnapshot.path(path, offset), cut.producers().get().duplicate());
    }
    // The new segment may need the name of an old file.
    List<Segment> old = state.segments().toList();
    hasBegun = true;
    deleteLater(old);
    Segment empty = create(offset, old);
    // Other snapshots describe the producers and transactions of the removed records.
    LogFiles.listed(disk, path).removeSnapshotsBelow(offset);
    state.restartWith(
        empty, removeSnapshotsAbove(keepsSnapshot || cut.producers().isPresent() ? offset : -1));
  }

  /// Creates the new segment. If there is no space, the old segments are deleted immediately.
  private Segment create(long offset, List<Segment> old) throws IOException {
    long nowMs = home.host().clock().wallMs();
    try {
      return Segment.create(disk, path, offset, nowMs);
    } catch (DiskFullException e) {
      for (Segment segment : old) {
        segment.deleteFiles();
      }
      return Segment.create(disk, path, offset, nowMs);
    }
  }

  /// Deletes the last segment first, so that a crash leaves no gap.
  private void deleteLater(List<Segment> segments) throws IOException {
    home.deletions()
        .addSegments(segments.reversed(), state.config().retention().fileDeleteDelayMs());
  }

  /// Removes the producer snapshots above `endOffset`, and makes all renames and deletions durable
  /// before the next checkpoint relies on them. A snapshot that reappeared after a crash would be
  /// mistaken for one of later records.
  private LogFiles removeSnapshotsAbove(long endOffset) throws IOException {
    LogFiles files = LogFiles.listed(disk, path);
    files.removeSnapshotsAbove(endOffset);
    disk.forceDirectory(path);
    home.names().force();
    return files;
  }
}
