package io.millrace.mirror.copy;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.BatchStatus;
import io.millrace.protocol.record.BatchValidator;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.protocol.record.RecordHeader;
import io.millrace.protocol.record.TimestampType;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.segment.EndMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The batches of a fetch response that continue a log.
///
/// @param bytes whole batches; perhaps none
/// @param hasGaps whether some of their offsets, or those before them, have no records
record FetchedBatches(ByteBuffer bytes, int lastEpoch, boolean hasGaps, boolean hasTransactions) {
  /// Leaves out an incomplete last batch, and records below `end`. A batch without a leader epoch
  /// gets that of its predecessor, or 0.
  static FetchedBatches of(TopicPartition name, ByteBuffer fetched, long end, int lastEpoch)
      throws HaltException, IOException {
    int from = fetched.position();
    int to = from;
    int epoch = Math.max(0, lastEpoch);
    long next = end;
    boolean hasGaps = false;
    boolean hasTransactions = false;
    BatchCursor batch = RecordBatches.over(fetched);
    while (batch.next()) {
      to = batch.position() + batch.sizeInBytes();
      if (batch.nextOffset() <= end && next == end) {
        from = to;
        continue;
      }
      if (batch.partitionLeaderEpoch() < 0) {
        batch.setPartitionLeaderEpoch(epoch);
      }
      epoch = Math.max(epoch, batch.partitionLeaderEpoch());
      hasTransactions |= batch.isTransactional();
      if (batch.baseOffset() < end && next == end) {
        return new FetchedBatches(trimmed(name, batch, end), epoch, false, hasTransactions);
      }
      hasGaps |= batch.nextOffset() - next > batch.recordCount() || EndMarker.isReplacement(batch);
      next = batch.nextOffset();
    }
    if (from == to) {
      checkRest(name, batch.status(), end);
    }
    return new FetchedBatches(fetched.slice(from, to - from), epoch, hasGaps, hasTransactions);
  }

  private static void checkRest(TopicPartition name, BatchStatus status, long offset)
      throws HaltException, IOException {
    switch (status) {
      case LEGACY_MAGIC ->
          throw new HaltException(
              "%s has records in a format before Kafka 0.11 at offset %d. Delete them at the source and run 'millrace mirror resume', or use 'millrace copy'"
                  .formatted(name, offset));
      case CORRUPT_SIZE, UNKNOWN_MAGIC ->
          throw new IOException(
              "the source sent a damaged batch at offset %d (%s)".formatted(offset, status));
      case COMPLETE, END, INCOMPLETE -> {}
    }
  }

  /// Some brokers form new batches for each fetch, which may begin before the fetch offset.
  private static ByteBuffer trimmed(TopicPartition name, BatchCursor batch, long from)
      throws HaltException {
    BatchValidator.validateIntegrity(batch);
    if (batch.recordCount() == 0) {
      return BatchHeader.empty(from, batch.lastOffset(), batch.partitionLeaderEpoch());
    }
    if (batch.recordCount() <= batch.lastOffsetDelta() || batch.isControl()) {
      throw HaltException.diverged(name, batch.baseOffset(), from);
    }
    RecordBatchBuilder rest =
        new RecordBatchBuilder()
            .baseOffset(from)
            .partitionLeaderEpoch(batch.partitionLeaderEpoch())
            .compression(batch.compression())
            .transactional(batch.isTransactional());
    if (batch.hasProducerId()) {
      rest.producer(
          batch.producerId(),
          batch.producerEpoch(),
          RecordBatches.incrementSequence(batch.baseSequence(), (int) (from - batch.baseOffset())));
    }
    if (batch.timestampType() == TimestampType.LOG_APPEND_TIME) {
      rest.logAppendTime(batch.maxTimestamp());
    }
    try (RecordCursor record = batch.records(DecompressionLimit.WITHIN_HEAP)) {
      while (record.next()) {
        List<RecordHeader> headers = new ArrayList<>();
        while (record.nextHeader()) {
          headers.add(new RecordHeader(record.headerKey(), record.headerValue()));
        }
        if (record.offset() >= from) {
          rest.append(record.timestamp(), record.key(), record.value(), headers);
        }
      }
    }
    return rest.build();
  }
}
