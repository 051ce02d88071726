package io.millrace.protocol.record;

import static io.millrace.protocol.record.RecordBatches.HEADER_SIZE;

import io.millrace.protocol.message.ErrorCode;
import java.nio.ByteBuffer;
import java.util.BitSet;

/// Copies batches without some of their records, for compaction.
///
/// The remaining records keep their offsets, sequence numbers, timestamps and compression, so
/// readers and producers notice only that records are missing. A batch that keeps all of its
/// records is not copied. Used by one thread.
///
/// A batch with tombstones gets a delete horizon: the time after which they may be removed
/// (KIP-534). It replaces the base timestamp, so the timestamp deltas of the records are rewritten.
public final class BatchFilter {
  private static final int MAX_TIMED_BYTES = 16;

  /// Bounds the time and the memory for an excerpt.
  private static final DecompressionLimit EXCERPT_LIMIT = new DecompressionLimit(64 << 20, 4 << 20);

  /// A copy has the codec's default level, at which it may be hundreds of times as large.
  private static final int MAX_COPY_BYTES = DecompressionLimit.WITHIN_HEAP.maxRecordBytes();

  /// Decides which records are retained.
  public interface Choice {
    boolean keeps(RecordCursor record);
  }

  private final BitSet kept = new BitSet();
  private final ByteBuffer timed = ByteBuffer.allocate(MAX_TIMED_BYTES);

  /// The batch with the records that `choice` keeps. If one of them is a tombstone and the batch
  /// has no delete horizon yet, it gets `horizonMs`, unless that is `NO_TIMESTAMP`.
  public ByteBuffer keep(BatchCursor batch, Choice choice, long horizonMs) {
    kept.clear();
    int count = 0;
    boolean hasTombstone = false;
    try (RecordCursor records = batch.records(DecompressionLimit.WITHIN_HEAP)) {
      while (records.next()) {
        if (choice.keeps(records)) {
          kept.set(records.index());
          count++;
          hasTombstone |= !records.hasValue();
        }
      }
    }
    boolean needsHorizon =
        hasTombstone && !batch.hasDeleteHorizon() && horizonMs != RecordBatches.NO_TIMESTAMP;
    if (count == batch.recordCount() && !needsHorizon) {
      return batch.slice();
    }
    return count == 0
        ? withoutRecords(batch)
        : copy(batch, count, needsHorizon ? horizonMs : RecordBatches.NO_TIMESTAMP);
  }

  /// The batch with all of its records and a delete horizon, which it does not have yet.
  public ByteBuffer withDeleteHorizon(BatchCursor batch, long horizonMs) {
    kept.set(0, batch.recordCount());
    return copy(batch, batch.recordCount(), horizonMs);
  }

  /// Returns only the header of the batch, which still covers the same offsets and sequence
  /// numbers.
  public static ByteBuffer withoutRecords(BatchCursor batch) {
    ByteBuffer copy = ByteBuffer.allocate(HEADER_SIZE).put(0, batch.slice(), 0, HEADER_SIZE);
    int unwanted = RecordBatches.COMPRESSION_MASK | RecordBatches.DELETE_HORIZON_FLAG;
    copy.putShort(RecordBatches.ATTRIBUTES, (short) (batch.attributes() & ~unwanted));
    copy.putLong(RecordBatches.BASE_TIMESTAMP, batch.maxTimestamp());
    return finish(copy, 0);
  }

  /// Returns an uncompressed copy of a batch with the records that `choice` keeps, for a reader
  /// that ignores the others. Returns the batch itself if the copy would not be smaller.
  ///
  /// @param lastOffset the offset of the last record that may be kept
  public static ByteBuffer excerpt(BatchCursor batch, Choice choice, long lastOffset) {
    ByteBuffer copy = ByteBuffer.allocate(2 * HEADER_SIZE).put(batch.slice().limit(HEADER_SIZE));
    int count = 0;
    try (RecordCursor records = batch.records(EXCERPT_LIMIT)) {
      while (records.next() && records.offset() <= lastOffset) {
        if (choice.keeps(records)) {
          if (records.sizeInBytes() >= batch.sizeInBytes() - copy.position()) {
            return batch.slice();
          }
          copy = Growth.withRoom(copy, records.sizeInBytes()).put(records.bytes());
          count++;
        }
      }
    } catch (InvalidBatchException e) {
      return batch.slice(); // too large for the limit, or unreadable, which the reader reports
    }
    int attributes = batch.attributes() & ~RecordBatches.COMPRESSION_MASK;
    return finish(copy.flip().putShort(RecordBatches.ATTRIBUTES, (short) attributes), count);
  }

  /// Copies the records that are marked in [#kept].
  ///
  /// @param horizonMs the new delete horizon; `NO_TIMESTAMP` for none
  private ByteBuffer copy(BatchCursor batch, int count, long horizonMs) {
    int maxBytes = Math.clamp(batch.sizeInBytes() + (long) MAX_COPY_BYTES, 0, Integer.MAX_VALUE);
    try {
      return copy(batch, count, horizonMs, new CompressedOutput(batch.sizeInBytes(), maxBytes));
    } catch (InvalidBatchException e) {
      throw e.errorCode() != ErrorCode.MESSAGE_TOO_LARGE
          ? e
          : new InvalidBatchException(
              e.errorCode(),
              "its %d bytes at offset %d grow by over a sixteenth of the broker's heap (--heap) when they are compressed again"
                  .formatted(batch.sizeInBytes(), batch.baseOffset()));
    }
  }

  private ByteBuffer copy(BatchCursor batch, int count, long horizonMs, CompressedOutput output) {
    output.room(HEADER_SIZE).put(batch.slice().limit(HEADER_SIZE));
    Compression compression = batch.compression();
    boolean isDated = horizonMs != RecordBatches.NO_TIMESTAMP;
    long maxTimestamp = RecordBatches.NO_TIMESTAMP;
    try (RecordCursor records = batch.records(DecompressionLimit.WITHIN_HEAP);
        Compressor compressor = compression.compressor(output, compression.defaultLevel())) {
      while (records.next()) {
        if (kept.get(records.index())) {
          maxTimestamp = Math.max(maxTimestamp, records.timestamp());
          if (isDated) {
            long timestamp = batch.baseTimestamp() + records.timestampDelta();
            writeTimed(records, timestamp - horizonMs, compressor);
          } else {
            compressor.write(records.bytes());
          }
        }
      }
      compressor.end();
    }
    ByteBuffer copy = output.end();
    if (isDated) {
      int attributes = batch.attributes() | RecordBatches.DELETE_HORIZON_FLAG;
      copy.putShort(RecordBatches.ATTRIBUTES, (short) attributes);
      copy.putLong(RecordBatches.BASE_TIMESTAMP, horizonMs);
    }
    copy.putLong(RecordBatches.MAX_TIMESTAMP, maxTimestamp);
    return finish(copy, count);
  }

  /// Writes a record with another timestamp delta.
  private void writeTimed(RecordCursor record, long timestampDelta, Compressor compressor) {
    ByteBuffer rest = record.untimedBytes();
    int size = 1 + Varint.sizeOf(timestampDelta) + rest.remaining();
    timed.clear();
    Varint.put(size, timed);
    timed.put((byte) 0); // record attributes: unused
    Varint.put(timestampDelta, timed);
    compressor.write(timed.flip());
    compressor.write(rest);
  }

  private static ByteBuffer finish(ByteBuffer copy, int recordCount) {
    copy.putInt(RecordBatches.LENGTH, copy.remaining() - RecordBatches.LOG_OVERHEAD);
    copy.putInt(RecordBatches.RECORD_COUNT, recordCount);
    BatchCursor written = RecordBatches.over(copy);
    written.moveTo(copy.position());
    written.rewriteCrc();
    return copy;
  }
}
