package io.millrace.storage.log;

import io.millrace.host.Disk;
import io.millrace.host.Tasks;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordScanner;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.segment.CorruptIndexException;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentFile;
import io.millrace.storage.segment.SegmentScanner;
import io.millrace.storage.segment.TimeIndex;
import io.millrace.storage.segment.TimestampAndOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Finds records of a log by their timestamps. Takes no lock.
public final class TimeLookup {
  private static final int USUAL_BATCH_BYTES = 2 << 20;

  private final LogView log;
  private final ReadGates gates;
  private final LogReader reader;
  private final Tasks tasks;

  /// Gets the base offset of a segment that may need a repair.
  private final LongConsumer onUnreadable;

  TimeLookup(
      LogView log, LogReader reader, ReadGates gates, Tasks tasks, LongConsumer onUnreadable) {
    this.gates = gates;
    this.onUnreadable = onUnreadable;
    this.tasks = tasks;
    this.log = log;
    this.reader = reader;
  }

  /// The first record from `startOffset` on, below `bound`, whose timestamp is at or after
  /// `timestamp`.
  Optional<TimestampAndOffset> first(long timestamp, long startOffset, long bound)
      throws IOException {
    for (Segment segment : log.segments()) {
      if (segment.baseOffset() >= bound) {
        break;
      }
      if (segment.maxTimestamp() < timestamp || segment.nextOffset(segment.end()) <= startOffset) {
        continue;
      }
      TimestampAndOffset found;
      try {
        found = firstIn(segment, timestamp, startOffset);
      } catch (IOException e) {
        onUnreadable.accept(segment.baseOffset());
        throw e;
      }
      if (found != null) {
        return found.offset() < bound ? Optional.of(found) : Optional.empty();
      }
    }
    return Optional.empty();
  }

  private @Nullable TimestampAndOffset firstIn(Segment segment, long timestamp, long startOffset)
      throws IOException {
    // No batch before the one with this entry's offset has a timestamp above the entry's.
    TimeIndex.Entry entry = segment.timeIndex().floor(timestamp);
    if (!entry.isNone()) {
      verify(segment, entry);
    }
    long from = Math.max(startOffset, entry.isNone() ? segment.baseOffset() : entry.offset());
    int position = reader.positionOf(segment, from, null);
    while (true) {
      int candidate = nextBatch(segment, position, timestamp);
      if (candidate < 0) {
        return null;
      }
      Searched searched = searchAt(segment, candidate, timestamp, startOffset);
      if (searched.found() != null || searched.batchBytes() == 0) {
        return searched.found();
      }
      position = candidate + searched.batchBytes();
    }
  }

  /// @param batchBytes 0 at the end of the segment
  private record Searched(@Nullable TimestampAndOffset found, int batchBytes) {}

  private Searched searchAt(Segment segment, int position, long timestamp, long startOffset)
      throws IOException {
    boolean isHuge = BatchHeader.sizeInBytes(headerAt(segment, position), 0) > USUAL_BATCH_BYTES;
    if (isHuge) {
      gates.hugeBatch().lock();
    }
    try {
      ByteBuffer batch = LogReader.batchAt(segment, position);
      return batch == null
          ? new Searched(null, 0)
          : new Searched(firstIn(batch, timestamp, startOffset, tasks), batch.limit());
    } finally {
      if (isHuge) {
        gates.hugeBatch().unlock();
      }
    }
  }

  /// The buffer has bytes remaining if the segment ends within the header.
  private static ByteBuffer headerAt(Segment segment, int position) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
    Disk.File file = segment.file().acquire();
    try {
      file.read(header, position);
    } finally {
      segment.file().release();
    }
    return header;
  }

  /// No checksum covers an entry, but its timestamp is that of its batch.
  private void verify(Segment segment, TimeIndex.Entry entry) throws IOException {
    ByteBuffer header = headerAt(segment, reader.positionOf(segment, entry.offset(), null));
    if (header.hasRemaining() || BatchHeader.maxTimestamp(header, 0) != entry.timestamp()) {
      throw new CorruptIndexException(
          segment.baseOffset(), "the time index points to a wrong batch of " + segment);
    }
  }

  /// The position of the first batch from `position` on whose maximum timestamp is at or after
  /// `timestamp`; -1 if there is none.
  private static int nextBatch(Segment segment, int position, long timestamp) throws IOException {
    int size = segment.sizeInBytes();
    if (position >= size) {
      return -1;
    }
    boolean[] isFound = {false};
    SegmentFile owner = segment.file();
    Disk.File file = owner.acquire();
    try {
      SegmentScanner scanner = new SegmentScanner(file, size);
      int[] end = {position};
      int stop =
          scanner.scan(
              position,
              size,
              segment.baseOffset(),
              false,
              (window, at, p, bytes) -> {
                isFound[0] = BatchHeader.maxTimestamp(window, at) >= timestamp;
                end[0] = p + bytes;
                return !isFound[0];
              });
      if (stop < size && !isFound[0]) {
        throw new CorruptIndexException(
            segment.baseOffset(), "no batch at position " + stop + " of " + segment);
      }
      // A damaged header may have had a later timestamp.
      int valid = scanner.scan(position, end[0], segment.baseOffset(), true, (_, _, _, _) -> true);
      if (valid < end[0]) {
        throw new DamagedBatchException(segment, valid);
      }
      return isFound[0] ? stop : -1;
    } finally {
      owner.release();
    }
  }

  /// The first such record in the batch that `bytes` begin with; null if it has none.
  public static @Nullable TimestampAndOffset firstIn(
      ByteBuffer bytes, long timestamp, long startOffset, Tasks tasks) {
    BatchCursor batch = RecordBatches.over(bytes);
    if (!batch.next()) {
      return null;
    }
    return Decompression.laneOf(batch, tasks)
        .run(() -> scan(batch, timestamp, startOffset))
        .orElse(null);
  }

  private static Optional<TimestampAndOffset> scan(
      BatchCursor batch, long timestamp, long startOffset) {
    try (RecordScanner records = batch.scan(DecompressionLimit.UNLIMITED)) {
      while (records.next()) {
        if (records.timestamp() >= timestamp && records.offset() >= startOffset) {
          return Optional.of(
              new TimestampAndOffset(
                  records.timestamp(), records.offset(), batch.partitionLeaderEpoch()));
        }
      }
    }
    return Optional.empty();
  }

  /// The first record that has the largest timestamp of the log; empty if no record has one.
  Optional<TimestampAndOffset> max() throws IOException {
    Segment newest = null;
    for (Segment segment : log.segments()) {
      if (segment.maxTimestamp() >= 0
          && (newest == null || segment.maxTimestamp() > newest.maxTimestamp())) {
        newest = segment;
      }
    }
    if (newest == null) {
      return Optional.empty();
    }
    long offset = newest.offsetOfMaxTimestamp();
    long timestamp = newest.maxTimestamp();
    try {
      int position = reader.positionOf(newest, offset, null);
      return Optional.ofNullable(searchAt(newest, position, timestamp, 0).found());
    } catch (DamagedBatchException e) {
      onUnreadable.accept(e.segmentOffset());
      throw e;
    }
  }
}
