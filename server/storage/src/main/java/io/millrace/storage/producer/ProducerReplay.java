package io.millrace.storage.producer;

import io.millrace.host.Disk;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.PartlyReadableFile;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.EndedTransaction;
import io.millrace.storage.segment.OffsetIndex;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentScanner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/// Rebuilds the producer states as of the end of a log, from a snapshot and the batch headers after
/// it. Passes the aborted transactions among these batches to a [Sink].
///
/// A damaged header could invent a producer, or a transaction that never ends. So the checksum of a
/// batch is verified unless the batch merely continues a known producer state. Most batches do.
public final class ProducerReplay {
  /// Receives an aborted transaction whose marker is in `segment`.
  public interface Sink {
    void aborted(Segment segment, EndedTransaction transaction) throws IOException;
  }

  private final Disk disk;
  private final Path directory;
  private final List<Segment> segments;
  private final long nowMs;
  private final ProducerStates states;
  private long snapshotOffset = -1;

  /// @param states the producer states to fill, which are empty
  public ProducerReplay(
      Disk disk, Path directory, List<Segment> segments, long nowMs, ProducerStates states) {
    this.disk = disk;
    this.directory = directory;
    this.segments = segments;
    this.nowMs = nowMs;
    this.states = states;
  }

  /// Reads the latest usable snapshot at or below `limit`, if there is one. One from before the
  /// first segment may have a transaction open whose marker was deleted since.
  public ProducerReplay load(LogFiles files, long limit) throws IOException {
    long least = segments.isEmpty() ? 0 : Math.min(limit, segments.getFirst().baseOffset());
    for (long offset : files.snapshots().reversed()) {
      if (offset >= least
          && offset <= limit
          && ProducerSnapshot.read(disk, directory, offset, states, nowMs)) {
        snapshotOffset = offset;
        break;
      }
    }
    return this;
  }

  /// The offset of the snapshot that was read, -1 if there was none.
  public long snapshotOffset() {
    return snapshotOffset;
  }

  /// Reads the batches after the snapshot. Throws a [DamagedBatchException] at one that is damaged.
  public void run(Sink sink) throws IOException {
    runUpTo(Long.MAX_VALUE, sink);
  }

  /// Like [#run], for the batches that begin below `end`.
  public void runUpTo(long end, Sink sink) throws IOException {
    run(Math.max(0, snapshotOffset), end, sink);
  }

  /// Like [#runUpTo], but leaves out all except about the last `maxBytes` of those batches.
  public void runTail(long end, long maxBytes) throws IOException {
    long from = 0;
    double left = (double) maxBytes;
    for (Segment segment : segments.reversed()) {
      long next = segment.nextOffset(segment.end());
      long last = Math.min(end, next);
      if (last > segment.baseOffset()) {
        double bytesPerOffset = (double) segment.sizeInBytes() / (next - segment.baseOffset());
        double bytes = bytesPerOffset * (last - segment.baseOffset());
        if (bytes > left) {
          from = last - (long) (left / bytesPerOffset);
          break;
        }
        left -= bytes;
      }
    }
    run(Math.max(from, snapshotOffset), end, (_, _) -> {});
  }

  private void run(long from, long end, Sink sink) throws IOException {
    for (Segment segment : segments) {
      if (Math.max(from, segment.baseOffset()) < end
          && segment.nextOffset(segment.end()) > from
          && segment.sizeInBytes() > 0) {
        read(segment, from, end, sink);
      }
    }
  }

  private void read(Segment segment, long from, long end, Sink sink) throws IOException {
    int size = segment.sizeInBytes();
    int start = startOf(segment, from);
    Disk.File file = PartlyReadableFile.of(disk, acquire(segment), segment.file().path());
    try {
      SegmentScanner checksums = new SegmentScanner(file, size);
      SegmentScanner headers = new SegmentScanner(file, size);
      boolean[] hasPassedEnd = {false};
      int stop =
          headers.scan(
              start,
              size,
              segment.baseOffset(),
              false,
              (window, at, position, bytes) -> {
                long offset = BatchHeader.baseOffset(window, at);
                long next = BatchHeader.lastOffset(window, at) + 1;
                // No checksum covers an offset, and the scan ends before the next header could
                // show that a gap is none.
                if (offset > headers.expectedOffset()
                    && next >= end
                    && (next > segment.nextOffset(segment.end())
                        || checksums.isContradicted(position + bytes, next))) {
                  return false;
                }
                if (offset < from || offset >= end) {
                  hasPassedEnd[0] = offset >= end;
                  return offset < end;
                }
                if (!states.isContinuedBy(window, at) && !checksums.isIntact(position, bytes)) {
                  return false;
                }
                EndedTransaction ended = states.add(window, at, nowMs);
                if (ended != null && ended.isAborted()) {
                  sink.aborted(segment, ended);
                }
                return true;
              });
      if (stop < size && !hasPassedEnd[0] && headers.expectedOffset() < end) {
        throw new DamagedBatchException(segment, stop);
      }
    } finally {
      segment.file().release();
    }
  }

  private static Disk.File acquire(Segment segment) throws IOException {
    try {
      return segment.file().acquire();
    } catch (NoSuchFileException e) {
      throw new DamagedBatchException(segment, 0); // another replica may have it
    }
  }

  /// The position from which to read for records from `offset` on: that of an indexed batch, or 0.
  static int startOf(Segment segment, long offset) throws IOException {
    if (offset <= segment.baseOffset()) {
      return 0;
    }
    try {
      OffsetIndex.Entry entry = segment.offsetIndex().floorOffset(offset);
      return !entry.isNone() && isRight(segment, entry) ? entry.position() : 0;
    } catch (IOException indexUnreadable) {
      return 0;
    }
  }

  /// Whether an index entry matches the file. After a crash, an index may have entries for earlier
  /// content.
  private static boolean isRight(Segment segment, OffsetIndex.Entry entry) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
    Disk.File file = segment.file().acquire();
    try {
      file.read(header, entry.position());
    } finally {
      segment.file().release();
    }
    return !header.hasRemaining()
        && BatchHeader.isPlausible(header, 0, segment.baseOffset())
        && BatchHeader.lastOffset(header, 0) == entry.lastOffset();
  }
}
