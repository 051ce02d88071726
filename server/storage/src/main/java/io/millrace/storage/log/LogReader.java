package io.millrace.storage.log;

import io.millrace.host.Clock;
import io.millrace.host.Disk;
import io.millrace.storage.checkpoint.FlushPoint;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.WriteBuffers;
import io.millrace.storage.segment.CorruptIndexException;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.LogSegments;
import io.millrace.storage.segment.LogSlice;
import io.millrace.storage.segment.OffsetIndex;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentFile;
import io.millrace.storage.segment.SegmentScanner;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Finds offsets in the files of a log. Takes no lock, because it uses only what the writer has
/// published.
///
/// To find a position it searches the index, and reads batch headers from there on. That takes a
/// small read or two. Tail reads need no such search: the end of a segment and the flushed point
/// are known, and the last few results are cached.
public final class LogReader {
  private static final int HEADER_CHUNK = 2 << 10;
  private static final int REMEMBERED = 4;
  private static final int NEAR_END_BYTES = 16 << 20;

  /// The batch that holds `offset`, or the first one after it, is at `position` of `segment`.
  private record Found(Segment segment, long offset, int position) {}

  private final LogView log;
  private final Clock clock;
  private final WriteBuffers buffers;
  private final ReadGates gates;

  /// Written without synchronisation: a lost or late entry only costs a lookup.
  private final @Nullable Found[] found = new Found[REMEMBERED];

  private int nextFound;

  LogReader(LogView log, Clock clock, WriteBuffers buffers, ReadGates gates) {
    this.gates = gates;
    this.buffers = buffers;
    this.log = log;
    this.clock = clock;
  }

  /// Reads the batches from the one that holds `offset`, which must be in the log, up to `bound`.
  /// They come from one segment, and total at most `maxBytes`. With `atLeastOneBatch` the first one
  /// is returned even if it is larger.
  LogSlice read(long offset, long bound, int maxBytes, boolean atLeastOneBatch) throws IOException {
    LogSegments segments = log.segments();
    FlushPoint flushPoint = log.flushPoint();
    for (int i = segments.indexOf(offset); i < segments.count(); i++) {
      Segment segment = segments.get(i);
      if (segment.baseOffset() >= bound) {
        break;
      }
      int start = positionOf(segment, offset, flushPoint);
      // After a truncation the bound may be beyond the segment, whose end is then not its position.
      boolean hasBound = bound <= segment.nextOffset(segment.end());
      int end = positionOf(segment, bound, flushPoint);
      // Otherwise the offset lies in a gap at the end of the segment.
      if (start < end) {
        if (hasBound && end - start <= maxBytes) {
          remember(segment, bound, end); // The reader's next fetch begins there.
        }
        log.readers().note(segments, segment, start, clock.nanos());
        boolean goesOn = i + 1 < segments.count() && segments.get(i + 1).baseOffset() < bound;
        long endOffset = goesOn ? segments.get(i + 1).baseOffset() : bound;
        return slice(segment, offset, start, end, endOffset, maxBytes, atLeastOneBatch, goesOn);
      }
    }
    return LogSlice.none();
  }

  /// The size of some whole batches, and an offset that is above all of them.
  ///
  /// @param isSparse see [LogSlice#isSparse]
  private record Cut(int size, long endOffset, boolean isSparse) {
    Cut(int size, long endOffset) {
      this(size, endOffset, false);
    }
  }

  /// @param endOffset where the readable part of the segment ends
  /// @param goesOn whether the next segment has more
  private LogSlice slice(
      Segment segment,
      long offset,
      int start,
      int end,
      long endOffset,
      int maxBytes,
      boolean atLeastOneBatch,
      boolean goesOn)
      throws IOException {
    SegmentFile owner = segment.file();
    Disk.File file = owner.acquire();
    int size = 0;
    long sliceEnd = endOffset;
    boolean isSparse = false;
    try {
      Cut cut =
          end - start <= maxBytes
              ? new Cut(end - start, endOffset)
              : wholeBatches(segment, file, start, end, maxBytes, atLeastOneBatch);
      if (cut.size() > 0) {
        cut = valid(segment, file, offset, start, cut, segment.recentFrom(clock.nanos()));
      }
      size = cut.size();
      sliceEnd = cut.endOffset();
      isSparse = cut.isSparse();
    } finally {
      if (size == 0) {
        owner.release();
      }
    }
    boolean isCut = goesOn || size < end - start;
    return size == 0
        ? LogSlice.none()
        : LogSlice.of(owner, file, new LogSlice.Range(start, size), sliceEnd, isCut, isSparse);
  }

  /// Verifies the batches of a range, because they go from the file to the socket unexamined.
  /// Returns the valid part. Batches that were just written or verified are not checked. Throws
  /// [DamagedBatchException] if even the first batch is invalid.
  private Cut valid(
      Segment segment, Disk.File file, long offset, int start, Cut range, int recentFrom)
      throws IOException {
    int end = start + range.size();
    long nowNanos = clock.nanos();
    int from = recentFrom <= start ? end : segment.verified().endFrom(start, nowNanos);
    if (from >= Math.min(end, recentFrom)) {
      return range;
    }
    return gates
        .forBytes(end - from, isNearEnd(segment, from, nowNanos))
        .run(() -> validFrom(from, segment, file, offset, start, range, recentFrom));
  }

  private static boolean isNearEnd(Segment segment, int position, long nowNanos) {
    return segment.sizeInBytes() - position <= NEAR_END_BYTES && segment.isBeingWritten(nowNanos);
  }

  private Cut validFrom(
      int from, Segment segment, Disk.File file, long offset, int start, Cut range, int recentFrom)
      throws IOException {
    int end = start + range.size();
    long nowNanos = clock.nanos();
    ByteBuffer memory = buffers.takeStaging();
    try {
      SegmentScanner scanner =
          new SegmentScanner(file, Math.max(end, segment.sizeInBytes()))
              .within(log.epochs(), segment.nextOffset(segment.end()))
              .using(memory);
      boolean[] isSparse = {false};
      boolean[] isCompacted = {false};
      int stop =
          scanner.scan(
              from,
              end,
              from == start ? segment.baseOffset() : offset,
              true,
              (window, at, position, size) -> {
                isSparse[0] |= mayLackRecords(window, at, offset);
                isCompacted[0] |= mayLackRecords(window, at, Long.MAX_VALUE);
                // A reader would skip a batch whose offset has become too low.
                return position < recentFrom && BatchHeader.lastOffset(window, at) >= offset;
              });
      if (stop == start) {
        throw new DamagedBatchException(segment, start);
      } else if (stop == from) {
        // Only a scan of the valid batches tells their end offset, at which a stream continues.
        return validFrom(start, segment, file, offset, start, range, recentFrom);
      } else if (!isCompacted[0]) {
        segment.verified().add(from, stop, nowNanos);
      }
      return stop >= Math.min(end, recentFrom)
          ? new Cut(range.size(), range.endOffset(), isSparse[0])
          : new Cut(stop - start, scanner.expectedOffset(), isSparse[0]);
    } finally {
      buffers.releaseStaging(memory);
    }
  }

  /// Whether, judging by the header at `at`, the batch may have no record at or after `offset`.
  public static boolean mayLackRecords(ByteBuffer header, int at, long offset) {
    int count = BatchHeader.recordCount(header, at);
    return count == 0
        || (BatchHeader.baseOffset(header, at) < offset
            && count <= BatchHeader.lastOffsetDelta(header, at));
  }

  /// The whole batches from `start` on that fit into `maxBytes`.
  private static Cut wholeBatches(
      Segment segment, Disk.File file, int start, int end, int maxBytes, boolean atLeastOneBatch)
      throws IOException {
    int limit = start + maxBytes;
    OffsetIndex.Entry entry = segment.offsetIndex().floorPosition(limit);
    if (entry.position() > start) {
      // The entry points to the first batch that is left out.
      return new Cut(entry.position() - start, verifiedBaseOffset(segment, file, entry));
    }
    int[] last = {start};
    long[] endOffset = {segment.baseOffset()};
    boolean[] hasHeader = {false};
    new SegmentScanner(file, end)
        .scan(
            start,
            end,
            segment.baseOffset(),
            false,
            (window, at, position, size) -> {
              hasHeader[0] = true;
              boolean fits = position + size <= limit || (atLeastOneBatch && position == start);
              if (fits) {
                last[0] = position + size;
                endOffset[0] = BatchHeader.lastOffset(window, at) + 1;
              }
              return fits;
            });
    if (!hasHeader[0]) {
      throw new DamagedBatchException(segment, start);
    }
    return new Cut(last[0] - start, endOffset[0]);
  }

  private static long verifiedBaseOffset(Segment segment, Disk.File file, OffsetIndex.Entry entry)
      throws IOException {
    ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
    file.read(header, entry.position());
    if (header.hasRemaining() || BatchHeader.lastOffset(header, 0) != entry.lastOffset()) {
      throw new CorruptIndexException(
          segment.baseOffset(), "the index points to a wrong batch of " + segment);
    }
    return BatchHeader.baseOffset(header, 0);
  }

  /// The position in a segment of the batch that holds `offset`, or of the first one after it. If
  /// there is none, the size of the segment.
  int positionOf(Segment segment, long offset, @Nullable FlushPoint flushPoint) throws IOException {
    if (offset <= segment.baseOffset()) {
      return 0;
    }
    long end = segment.end();
    if (offset >= segment.nextOffset(end)) {
      return Segment.sizeInBytes(end);
    }
    if (flushPoint != null && flushPoint.offset() == offset && flushPoint.segment() == segment) {
      return flushPoint.position();
    }
    for (Found recent : found) {
      if (recent != null && recent.offset == offset && recent.segment == segment) {
        return recent.position;
      }
    }
    int position = gates.small().run(() -> search(segment, offset, Segment.sizeInBytes(end)));
    remember(segment, offset, position);
    return position;
  }

  private void remember(Segment segment, long offset, int position) {
    int index = nextFound;
    Found last = found[(index + REMEMBERED - 1) % REMEMBERED];
    if (last == null || last.offset != offset || last.segment != segment) {
      found[index] = new Found(segment, offset, position);
      nextFound = (index + 1) % REMEMBERED;
    }
  }

  private static int search(Segment segment, long offset, int size) throws IOException {
    OffsetIndex index = segment.offsetIndex();
    OffsetIndex.Entry entry = index.floorOffset(offset);
    // No entry is for the first batch, so position 0 is damage too.
    if (!entry.isNone() && (entry.position() <= 0 || entry.position() >= size)) {
      throw new CorruptIndexException(
          segment.baseOffset(),
          "the index points to position " + entry.position() + " of " + segment);
    }
    Disk.File file = segment.file().acquire();
    try {
      return walk(segment, file, entry, offset, size);
    } finally {
      segment.file().release();
    }
  }

  /// Walks from batch to batch until one ends at or after `offset`.
  private static int walk(
      Segment segment, Disk.File file, OffsetIndex.Entry entry, long offset, int size)
      throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(Math.min(HEADER_CHUNK, size));
    int position = entry.position();
    int chunkPosition = position;
    chunk.limit(0);
    while (position < size) {
      if (position + BatchHeader.SIZE > chunkPosition + chunk.limit()) {
        chunk.clear();
        chunk.limit(Math.max(0, file.read(chunk, position)));
        chunkPosition = position;
      }
      int at = position - chunkPosition;
      if (at + BatchHeader.SIZE > chunk.limit()
          || !BatchHeader.isPlausible(chunk, at, segment.baseOffset())) {
        throw new CorruptIndexException(
            segment.baseOffset(), "no batch at position " + position + " of " + segment);
      }
      long lastOffset = BatchHeader.lastOffset(chunk, at);
      if (position == entry.position() && !entry.isNone() && lastOffset != entry.lastOffset()) {
        throw new CorruptIndexException(
            segment.baseOffset(), "the index points to a wrong batch of " + segment);
      }
      if (lastOffset >= offset) {
        if (BatchHeader.baseOffset(chunk, at) > offset) {
          ensureGap(segment, file, entry.position(), position, size);
        }
        return position;
      }
      position = (int) Math.min(size, position + BatchHeader.sizeInBytes(chunk, at));
    }
    ensureGap(segment, file, entry.position(), size, size);
    return size;
  }

  /// An offset that no batch covers is either in a gap, or in a batch whose damaged header skips
  /// it. So this verifies the batches leading up to the gap, and the one after it.
  private static void ensureGap(Segment segment, Disk.File file, int from, int to, int size)
      throws IOException {
    boolean[] isThere = {to == size};
    int end =
        new SegmentScanner(file, size)
            .scan(
                from,
                size,
                segment.baseOffset(),
                true,
                (window, at, position, bytes) -> {
                  isThere[0] |= position == to;
                  return position < to;
                });
    if (end != to || !isThere[0]) {
      throw new DamagedBatchException(segment, end);
    }
  }

  /// The whole batch at a position, verified; null at the end of the segment.
  public static @Nullable ByteBuffer batchAt(Segment segment, int position) throws IOException {
    if (position >= segment.sizeInBytes()) {
      return null;
    }
    Disk.File file = segment.file().acquire();
    try {
      ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
      file.read(header, position);
      if (header.hasRemaining()
          || !BatchHeader.isPlausible(header, 0, segment.baseOffset())
          || BatchHeader.sizeInBytes(header, 0) > segment.sizeInBytes() - position) {
        throw new IOException("no batch at position " + position + " of " + segment);
      }
      int size = (int) BatchHeader.sizeInBytes(header, 0);
      // Before the allocation, because a damaged length may exceed the heap.
      if (!new SegmentScanner(file, segment.sizeInBytes()).isIntact(position, size)) {
        throw new DamagedBatchException(segment, position);
      }
      ByteBuffer batch = ByteBuffer.allocate(size);
      file.read(batch, position);
      return batch.flip();
    } finally {
      segment.file().release();
    }
  }
}
