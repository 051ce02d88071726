package io.millrace.storage.compaction;

import io.millrace.host.Disk;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.log.LogReader;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentAges;
import io.millrace.storage.segment.SegmentBatches;
import io.millrace.storage.segment.SegmentScanner;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Computes the [SegmentAges] of a sealed segment, and caches them in the segment.
final class AgeScan {
  private static final int DELETE_HORIZON_FLAG = 0x40;

  /// The number of bytes scanned between two calls of the pace.
  private static final int STEP_BYTES = 256 << 10;

  private final Segment segment;
  private final long lastOffset;
  private long firstRecordMs = SegmentAges.NEVER;
  private long horizonMs = SegmentAges.NEVER;
  private long horizonOffset = -1;
  private long keptOffset = -1;
  private int stepEnd;
  private boolean isStepDone;

  private AgeScan(Segment segment, long lastOffset) {
    this.segment = segment;
    this.lastOffset = lastOffset;
  }

  /// Returns the cached ages if they are still valid, otherwise null.
  ///
  /// @param lastOffset the last stable offset of the log that has a record
  static @Nullable SegmentAges known(Segment segment, long lastOffset) {
    SegmentAges ages = segment.ages();
    return ages != null && (ages.keptOffset() < 0 || ages.keptOffset() == lastOffset) ? ages : null;
  }

  /// Returns the ages, and reads them if they are not [#known].
  static SegmentAges of(Segment segment, long lastOffset, Compaction.Pace pace)
      throws IOException, InterruptedException {
    SegmentAges ages = known(segment, lastOffset);
    if (ages == null) {
      ages = new AgeScan(segment, lastOffset).run(pace);
      segment.setAges(ages);
    }
    return ages;
  }

  private SegmentAges run(Compaction.Pace pace) throws IOException, InterruptedException {
    int size = segment.sizeInBytes();
    Disk.File file = segment.file().acquire();
    try {
      SegmentScanner scanner = new SegmentScanner(file, size);
      for (int position = 0; position < size; ) {
        stepEnd = (int) Math.min(size, (long) position + STEP_BYTES);
        isStepDone = false;
        int stop = scanner.scan(position, size, segment.baseOffset(), false, this::add);
        if (stop < size && !isStepDone) {
          throw new DamagedBatchException(segment, stop);
        }
        pace.passed(stop - position);
        position = stop;
      }
    } finally {
      segment.file().release();
    }
    return new SegmentAges(firstRecordMs, horizonMs, horizonOffset, keptOffset);
  }

  private boolean add(ByteBuffer window, int at, int position, int size) throws IOException {
    isStepDone = position >= stepEnd;
    if (isStepDone
        || BatchHeader.isControl(window, at)
        || BatchHeader.recordCount(window, at) == 0) {
      return !isStepDone;
    }
    boolean isLast = BatchHeader.lastOffset(window, at) == lastOffset;
    keptOffset = isLast ? lastOffset : keptOffset;
    if (firstRecordMs == SegmentAges.NEVER
        && !(isLast && BatchHeader.recordCount(window, at) == 1)) {
      firstRecordMs = BatchHeader.maxTimestamp(window, at);
    }
    long horizon = BatchHeader.baseTimestamp(window, at);
    if (hasDeleteHorizon(window, at) && horizon < horizonMs && hasTombstone(position, size)) {
      horizonMs = horizon;
      horizonOffset = BatchHeader.lastOffset(window, at);
    }
    return true;
  }

  private static boolean hasDeleteHorizon(ByteBuffer window, int at) {
    return (window.getShort(at + BatchHeader.CHECKED_FROM) & DELETE_HORIZON_FLAG) != 0;
  }

  /// A batch keeps its delete horizon after its tombstones are gone.
  private boolean hasTombstone(int position, int size) throws IOException {
    SegmentBatches.requireCompactable(size);
    ByteBuffer bytes = LogReader.batchAt(segment, position);
    BatchCursor batch = RecordBatches.over(bytes == null ? ByteBuffer.allocate(0) : bytes);
    if (!batch.next() || !batch.isCrcValid()) {
      throw new DamagedBatchException(segment, position);
    }
    try (RecordCursor records = batch.records(DecompressionLimit.WITHIN_HEAP)) {
      while (records.next()) {
        if (!records.hasValue() && records.offset() != lastOffset) {
          return true;
        }
      }
    }
    return false;
  }
}
