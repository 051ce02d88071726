package io.millrace.storage.segment;

import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.ControlRecordType;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.storage.file.BatchHeader;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The marker that ends a producer's transaction in a log (KIP-98): a control batch with one
/// record.
public record EndMarker(
    long producerId, short producerEpoch, int coordinatorEpoch, boolean isCommit) {
  /// More than the size of any marker.
  static final int MAX_BYTES = 1 << 10;

  /// The marker in the batch at `at`. Null if the batch is a control batch of another kind, or if
  /// the buffer does not hold all of it.
  public static @Nullable EndMarker read(ByteBuffer buffer, int at) {
    long size = BatchHeader.sizeInBytes(buffer, at);
    if (size > Math.min(MAX_BYTES, buffer.limit() - at)) {
      return null;
    }
    BatchCursor batch = RecordBatches.over(buffer.slice(at, (int) size));
    if (!batch.next()) {
      return null;
    }
    try (RecordCursor records = batch.records(DecompressionLimit.UNLIMITED)) {
      if (!records.next()) {
        return null;
      }
      ControlRecordType type = ControlRecordType.of(records);
      return type == ControlRecordType.OTHER
          ? null
          : new EndMarker(
              batch.producerId(),
              batch.producerEpoch(),
              ControlRecordType.coordinatorEpoch(records),
              type == ControlRecordType.COMMIT);
    } catch (InvalidBatchException notAMarker) {
      return null;
    }
  }

  /// The batch that replaces a lost marker. It has no timestamp, which tells it from an original.
  public ByteBuffer toReplacement(long offset, int leaderEpoch) {
    ByteBuffer bytes = toBatch(RecordBatches.NO_TIMESTAMP);
    for (BatchCursor batch = RecordBatches.over(bytes); batch.next(); ) {
      batch.setBaseOffset(offset);
      batch.setPartitionLeaderEpoch(leaderEpoch);
    }
    return bytes;
  }

  /// Whether a batch comes from [#toReplacement]. Another record may have had its offset.
  public static boolean isReplacement(BatchCursor batch) {
    return isReplacement(batch.buffer(), batch.position());
  }

  public static boolean isReplacement(ByteBuffer header, int at) {
    return BatchHeader.isControl(header, at)
        && BatchHeader.recordCount(header, at) > 0
        && BatchHeader.maxTimestamp(header, at) == RecordBatches.NO_TIMESTAMP;
  }

  /// The batch that consists of the marker, at offset 0.
  public ByteBuffer toBatch(long nowMs) {
    return new RecordBatchBuilder()
        .producer(producerId, producerEpoch, RecordBatches.NO_SEQUENCE)
        .transactional(true)
        .control(true)
        .appendEndTransaction(
            nowMs, isCommit ? ControlRecordType.COMMIT : ControlRecordType.ABORT, coordinatorEpoch)
        .build();
  }
}
