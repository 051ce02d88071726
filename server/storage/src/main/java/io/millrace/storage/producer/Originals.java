package io.millrace.storage.producer;

import io.millrace.host.Disk;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.segment.LogSegments;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentScanner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares a batch with the stored one that has its sequence numbers. Called under the lock of the
/// log, so it reads only that batch, and only a small one.
final class Originals {
  private static final Logger LOG = LoggerFactory.getLogger(Originals.class);

  private static final int MAX_BYTES = 16 << 20;
  private static final DecompressionLimit LIMIT = new DecompressionLimit(MAX_BYTES, MAX_BYTES);

  private Originals() {}

  /// Whether the batch at `offset` has the same keys, values and headers. The compression may
  /// differ. False if that batch is gone, unreadable or too large.
  ///
  /// @param withTimestamps whether those of the client have to be equal too
  static boolean hasRecordsOf(
      LogSegments segments, long offset, BatchCursor batch, boolean withTimestamps) {
    Segment segment = segments.get(segments.indexOf(offset));
    try {
      BatchCursor stored = RecordBatches.over(read(segment, offset));
      return stored.next() && stored.isCrcValid() && haveSameRecords(stored, batch, withTimestamps);
    } catch (IOException | InvalidBatchException e) {
      LOG.info("Cannot compare a batch with offset {} of {}: {}", offset, segment, e.getMessage());
      return false;
    }
  }

  /// Returns the batch that begins at `offset`, or no bytes.
  private static ByteBuffer read(Segment segment, long offset) throws IOException {
    int size = segment.sizeInBytes();
    int start = ProducerReplay.startOf(segment, offset);
    Disk.File file = segment.file().acquirePartlyReadable();
    try {
      int position =
          new SegmentScanner(file, size)
              .scan(
                  start,
                  size,
                  segment.baseOffset(),
                  false,
                  (window, at, _, _) -> BatchHeader.baseOffset(window, at) < offset);
      ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
      file.read(header, position);
      long bytes = BatchHeader.sizeInBytes(header, 0);
      if (header.hasRemaining()
          || BatchHeader.baseOffset(header, 0) != offset
          || bytes < 0
          || bytes > MAX_BYTES) {
        return ByteBuffer.allocate(0);
      }
      ByteBuffer batch = ByteBuffer.allocate((int) bytes);
      file.read(batch, position);
      return batch.flip();
    } finally {
      segment.file().release();
    }
  }

  private static boolean haveSameRecords(
      BatchCursor stored, BatchCursor sent, boolean withTimestamps) {
    if (stored.recordCount() != sent.recordCount()) {
      return false;
    }
    try (RecordCursor one = stored.records(LIMIT);
        RecordCursor other = sent.records(LIMIT)) {
      while (one.next() && other.next()) {
        // With LogAppendTime, a batch keeps the client's timestamps but does not show them.
        boolean isSameTime =
            stored.baseTimestamp() + one.timestampDelta()
                == sent.baseTimestamp() + other.timestampDelta();
        if (!isSame(one, other) || (withTimestamps && !isSameTime)) {
          return false;
        }
      }
      return true;
    }
  }

  private static boolean isSame(RecordCursor one, RecordCursor other) {
    boolean isSame =
        Objects.equals(one.key(), other.key())
            && Objects.equals(one.value(), other.value())
            && one.headerCount() == other.headerCount();
    while (isSame && one.nextHeader() && other.nextHeader()) {
      isSame =
          one.headerKey().equals(other.headerKey())
              && Objects.equals(one.headerValue(), other.headerValue());
    }
    return isSame;
  }
}
