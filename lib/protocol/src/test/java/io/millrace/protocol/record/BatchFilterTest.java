package io.millrace.protocol.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.junit.jupiter.api.Test;

/// Compares filtered batches with the result of Kafka's compaction.
final class BatchFilterTest {
  private static final long NOW = 1_800_000_000_000L;
  private static final long RETENTION = 86_400_000;

  private final BatchFilter filter = new BatchFilter();

  private static BatchCursor cursor(ByteBuffer batch) {
    BatchCursor cursor = RecordBatches.over(batch);
    assertThat(cursor.next()).isTrue();
    assertThat(cursor.isCrcValid()).isTrue();
    return cursor;
  }

  /// Filters with Kafka, which drops the records whose offsets are not in `kept`, but keeps the
  /// batch.
  private static ByteBuffer kafkas(ByteBuffer batch, List<Long> kept, boolean isOverMarker) {
    var rule =
        new MemoryRecords.RecordFilter(NOW, RETENTION) {
          @Override
          protected BatchRetentionResult checkBatchRetention(RecordBatch any) {
            return new BatchRetentionResult(BatchRetention.RETAIN_EMPTY, isOverMarker);
          }

          @Override
          protected boolean shouldRetainRecord(RecordBatch any, Record record) {
            return kept.contains(record.offset());
          }
        };
    return MemoryRecords.readableRecords(batch.duplicate())
        .filterTo(
            rule,
            ByteBuffer.allocate(4 * batch.remaining() + 1000),
            BufferSupplier.NO_CACHING,
            Integer.MAX_VALUE)
        .outputBuffer()
        .flip();
  }

  private static void assertSame(ByteBuffer ours, ByteBuffer kafkas) {
    BatchCursor our = cursor(ours);
    BatchCursor kafka = cursor(kafkas);
    assertThat(our.baseOffset()).isEqualTo(kafka.baseOffset());
    assertThat(our.lastOffset()).isEqualTo(kafka.lastOffset());
    assertThat(our.partitionLeaderEpoch()).isEqualTo(kafka.partitionLeaderEpoch());
    assertThat(our.attributes()).isEqualTo(kafka.attributes());
    assertThat(our.maxTimestamp()).isEqualTo(kafka.maxTimestamp());
    assertThat(our.producerId()).isEqualTo(kafka.producerId());
    assertThat(our.producerEpoch()).isEqualTo(kafka.producerEpoch());
    assertThat(our.baseSequence()).isEqualTo(kafka.baseSequence());
    assertThat(our.recordCount()).isEqualTo(kafka.recordCount());
    if (our.hasDeleteHorizon()) {
      assertThat(our.baseTimestamp()).isEqualTo(kafka.baseTimestamp());
    }
    assertThat(offsets(our)).isEqualTo(offsets(kafka));
    assertThat(TestRecord.readAll(our)).isEqualTo(TestRecord.readAll(kafka));
  }

  private static List<Long> offsets(BatchCursor batch) {
    List<Long> offsets = new ArrayList<>();
    try (RecordScanner records = batch.scan(DecompressionLimit.UNLIMITED)) {
      while (records.next()) {
        offsets.add(records.offset());
      }
    }
    return offsets;
  }

  @Test
  void whatIsLeftIsWhatKafkaLeaves() {
    SplittableRandom random = new SplittableRandom(20261223);
    for (int i = 0; i < 400; i++) {
      List<TestRecord> records = TestRecord.random(random, random.nextInt(1, 12));
      RecordBatchBuilder builder =
          new RecordBatchBuilder()
              .compression(Compression.forId(random.nextInt(5)))
              .baseOffset(random.nextLong(1L << 40))
              .partitionLeaderEpoch(random.nextInt(9))
              .producer(random.nextInt(100), (short) 3, random.nextInt(1000))
              .transactional(random.nextBoolean());
      ByteBuffer batch =
          TestRecord.batch(random.nextInt(5) == 0 ? builder.logAppendTime(NOW) : builder, records);
      // Twice, because each compaction run gets the output of the previous one.
      for (int round = 0; round < 2; round++) {
        List<Long> kept = new ArrayList<>(offsets(cursor(batch)));
        int odds = random.nextInt(1, 5);
        kept.removeIf(_ -> random.nextInt(4) >= odds);
        ByteBuffer expected = kafkas(batch, kept, false);
        ByteBuffer ours =
            filter.keep(cursor(batch), record -> kept.contains(record.offset()), NOW + RETENTION);
        assertSame(ours, expected);
        batch = TestBatch.copy(ours);
      }
    }
  }

  @Test
  void aMarkerGetsADeleteHorizon() {
    ByteBuffer marker =
        new RecordBatchBuilder()
            .producer(7, (short) 1, RecordBatches.NO_SEQUENCE)
            .transactional(true)
            .control(true)
            .appendEndTransaction(NOW - 5, ControlRecordType.ABORT, 9)
            .build();

    ByteBuffer dated = filter.withDeleteHorizon(cursor(marker), NOW + RETENTION);

    assertThat(cursor(dated).hasDeleteHorizon()).isTrue();
    assertSame(dated, kafkas(marker, List.of(0L), true));
  }

  @Test
  void aBatchThatKeepsAllIsNotCopied() {
    ByteBuffer batch = new RecordBatchBuilder().append(NOW, new byte[1], new byte[9]).build();

    ByteBuffer kept = filter.keep(cursor(batch), _ -> true, NOW);

    batch.put(20, (byte) 99);
    assertThat(kept.get(20)).isEqualTo((byte) 99);
  }
}
