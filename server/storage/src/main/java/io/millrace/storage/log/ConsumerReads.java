package io.millrace.storage.log;

import io.millrace.host.Tasks;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordScanner;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.segment.LogSlice;
import io.millrace.storage.segment.SegmentScanner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Reads a log for consumers, without the batches that have no record for them.
///
/// Compaction leaves headers without records, for producer state and leader epochs. Followers need
/// them, but several clients cannot get past them: KafkaJS fetches the same offset forever,
/// kafka-python 2.0 fails if a response has no record, and kafka-go if two such batches follow each
/// other. So a response contains a record whenever one follows the fetch offset, and no empty
/// batches.
public final class ConsumerReads {
  /// The read size for skipping batches without records.
  private static final int SKIP_BYTES = 64 << 10;

  /// The maximum number of file ranges in a slice. Each takes a system call to send.
  private static final int MAX_RANGES = 1_000;

  /// The result of a read. The receiver closes the slice.
  ///
  /// @param hasRecords false if the slice is empty, or if no record follows and the slice has only
  ///   the last batch, which tells a consumer where the log ends
  /// @param from the offset from which aborted transactions matter. A consumer that is told of one
  ///   whose marker was skipped drops its producer's later records
  public record Result(LogSlice slice, boolean hasRecords, long from) {}

  private static final Result NOTHING = new Result(LogSlice.none(), false, -1);

  private ConsumerReads() {}

  /// Reads as [PartitionLog#read] does, from the first batch with a record at or after `offset`.
  public static Read<Result> read(
      PartitionLog log, long offset, int maxBytes, long bound, boolean atLeastOneBatch)
      throws IOException {
    long from = offset;
    while (true) {
      Read<LogSlice> read = log.read(from, maxBytes, bound, atLeastOneBatch);
      if (!(read instanceof Read.Ready<LogSlice>(LogSlice slice))) {
        return read.asPending();
      } else if (!slice.isSparse()) {
        return Read.ready(new Result(slice, slice.sizeInBytes() > 0, from));
      }
      try (slice) {
        Batches batches = Batches.of(log.home(), slice, from);
        if (!batches.ranges.isEmpty()) {
          return Read.ready(
              new Result(slice.narrowTo(batches.ranges, batches.hasMore()), true, from));
        }
        if (!slice.isCut()) {
          return Read.ready(new Result(slice.narrowTo(List.of(batches.last), false), false, from));
        }
        Read<Long> skipped = skip(log, batches, bound);
        if (!(skipped instanceof Read.Ready<Long>(Long next))) {
          return skipped.asPending();
        }
        from = next;
      }
      if (from >= bound) {
        return Read.ready(NOTHING);
      }
    }
  }

  /// Returns the base offset of the first batch with records after `passed`, or that of the last
  /// batch if none has records.
  private static Read<Long> skip(PartitionLog log, Batches passed, long bound) throws IOException {
    long from = passed.nextOffset;
    while (from < bound) {
      Read<LogSlice> read = log.read(from, SKIP_BYTES, bound, true);
      if (!(read instanceof Read.Ready<LogSlice>(LogSlice slice))) {
        return read.asPending();
      }
      try (slice) {
        if (!slice.isSparse()) {
          return Read.ready(slice.sizeInBytes() > 0 ? from : bound);
        }
        Batches batches = Batches.of(log.home(), slice, from);
        if (!batches.ranges.isEmpty()) {
          return Read.ready(batches.firstOffset);
        }
        if (!slice.isCut()) {
          return Read.ready(batches.lastBaseOffset);
        }
        from = batches.nextOffset;
      }
    }
    return Read.ready(bound);
  }

  /// The batches of a slice that have a record at or after an offset.
  private static final class Batches {
    private final LogSlice slice;
    private final long offset;
    private final Tasks tasks;
    private final List<LogSlice.Range> ranges = new ArrayList<>();

    /// The base offset of the first of these batches.
    private long firstOffset;

    /// The last batch that was examined, with or without records.
    private LogSlice.Range last = new LogSlice.Range(0, 0);

    private long lastBaseOffset;
    private long nextOffset;
    private boolean isFull;

    static Batches of(LogHome home, LogSlice slice, long offset) throws IOException {
      return home.gates()
          .forBytes(slice.sizeInBytes(), false)
          .run(() -> new Batches(slice, offset, home.host().tasks()));
    }

    private Batches(LogSlice slice, long offset, Tasks tasks) throws IOException {
      this.tasks = tasks;
      this.slice = slice;
      this.offset = offset;
      int start = (int) slice.position();
      int end = start + slice.sizeInBytes();
      int stop = new SegmentScanner(slice.file(), end).scan(start, end, 0, false, this::add);
      if (stop == start) {
        throw new IOException("the batch with offset " + offset + " cannot be read a second time");
      }
    }

    private boolean hasMore() {
      return isFull || slice.isCut();
    }

    private boolean add(ByteBuffer window, int at, int position, int size) throws IOException {
      last = new LogSlice.Range(position, size);
      lastBaseOffset = BatchHeader.baseOffset(window, at);
      nextOffset = BatchHeader.lastOffset(window, at) + 1;
      if (LogReader.mayLackRecords(window, at, offset)
          && (BatchHeader.recordCount(window, at) == 0 || !hasRecord(last))) {
        isFull = ranges.size() == MAX_RANGES;
        return !isFull;
      }
      if (ranges.isEmpty()) {
        firstOffset = lastBaseOffset;
        ranges.add(last);
      } else if (ranges.getLast().position() + ranges.getLast().sizeInBytes() == position) {
        LogSlice.Range before = ranges.removeLast();
        ranges.add(new LogSlice.Range(before.position(), before.sizeInBytes() + size));
      } else {
        ranges.add(last);
      }
      return true;
    }

    private boolean hasRecord(LogSlice.Range range) throws IOException {
      ByteBuffer bytes = ByteBuffer.allocate(range.sizeInBytes());
      slice.file().read(bytes, range.position());
      BatchCursor batch = RecordBatches.over(bytes.flip());
      return !batch.next() || Decompression.laneOf(batch, tasks).run(() -> hasRecord(batch));
    }

    private boolean hasRecord(BatchCursor batch) {
      try (RecordScanner records = batch.scan(DecompressionLimit.UNLIMITED)) {
        while (records.next()) {
          if (records.offset() >= offset) {
            return true;
          }
        }
        return false;
      } catch (InvalidBatchException e) {
        return true; // The consumer reports the bad batch. Skipping it would hide the damage.
      }
    }
  }
}
