package io.millrace.protocol.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.SplittableRandom;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Corrupt batches are rejected as invalid, whatever the damage, and cost no more than the limit.
final class BatchFuzzTest {
  private static final int ROUNDS = 400 * Integer.getInteger("millrace.rounds", 1);
  private static final int LIMIT_BYTES = 1 << 20;
  private static final long ALLOCATION_LIMIT = 3L * LIMIT_BYTES + (6 << 20);

  private static final BatchValidator.Rules RULES =
      new BatchValidator.Rules(
          1 << 20,
          TimestampType.CREATE_TIME,
          Long.MAX_VALUE,
          Long.MAX_VALUE,
          false,
          DecompressionLimit.ofBytes(LIMIT_BYTES),
          null);

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /// Loading the native libraries allocates, which must not be measured.
  @BeforeAll
  static void loadCodecs() {
    for (Compression compression : Compression.values()) {
      ByteBuffer stream = compression.compress(ByteBuffer.allocate(1), compression.defaultLevel());
      compression.decompress(stream, DecompressionLimit.UNLIMITED);
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void damageIsRefusedAndNothingElseHappens(Compression compression) {
    int accepted = 0;
    for (long seed = 0; seed < ROUNDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      ByteBuffer batch =
          TestRecord.batch(compression, TestRecord.random(random, random.nextInt(1, 30)));
      ByteBuffer damaged = damage(random, batch);
      if (random.nextInt(10) > 0) {
        TestBatch.withCrc(damaged);
      }
      if (random.nextBoolean()) {
        damaged = TestBatch.direct(damaged);
      }
      accepted += validate(damaged, compression + " seed " + seed) ? 1 : 0;
    }
    // Most damage is detected; the rest only changes the content of records.
    assertThat(accepted).isLessThan(ROUNDS * 3 / 4);
  }

  private static boolean validate(ByteBuffer entry, String what) {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    boolean accepted;
    try {
      BatchCursor batch = BatchValidator.single(entry);
      BatchValidator.validate(batch, RULES, 0);
      accepted = true;
    } catch (InvalidBatchException e) {
      accepted = false;
    } catch (RuntimeException | Error e) {
      return fail(what, e);
    }
    assertThat(THREADS.getCurrentThreadAllocatedBytes() - before)
        .as(what)
        .isLessThan(ALLOCATION_LIMIT);
    return accepted;
  }

  private static ByteBuffer damage(SplittableRandom random, ByteBuffer batch) {
    ByteBuffer damaged = TestBatch.copy(batch);
    int start = random.nextInt(8) == 0 ? 0 : RecordBatches.HEADER_SIZE;
    return switch (random.nextInt(5)) {
      case 0 -> truncated(damaged, random.nextInt(start, batch.limit()));
      case 1 -> flipped(random, damaged, start, 1);
      case 2 -> flipped(random, damaged, start, random.nextInt(2, 20));
      case 3 -> {
        byte[] noise = new byte[damaged.limit() - start];
        random.nextBytes(noise);
        yield damaged.put(start, noise);
      }
      default -> extremes(random, damaged, start);
    };
  }

  /// Truncates the batch and adjusts its length field.
  private static ByteBuffer truncated(ByteBuffer batch, int size) {
    if (size > RecordBatches.HEADER_SIZE) {
      batch.putInt(RecordBatches.LENGTH, size - RecordBatches.LOG_OVERHEAD);
    }
    return batch.limit(size).slice();
  }

  private static ByteBuffer flipped(
      SplittableRandom random, ByteBuffer batch, int start, int times) {
    for (int i = 0; i < times; i++) {
      int position = random.nextInt(start, batch.limit());
      batch.put(position, (byte) (batch.get(position) ^ (1 << random.nextInt(Byte.SIZE))));
    }
    return batch;
  }

  /// Overwrites a run with byte values that tend to break size fields.
  private static ByteBuffer extremes(SplittableRandom random, ByteBuffer batch, int start) {
    byte[] extremes = {0, 1, -1, Byte.MAX_VALUE, Byte.MIN_VALUE};
    int position = random.nextInt(start, batch.limit());
    int end = Math.min(batch.limit(), position + random.nextInt(1, 9));
    while (position < end) {
      batch.put(position++, extremes[random.nextInt(extremes.length)]);
    }
    return batch;
  }

  @ParameterizedTest
  @EnumSource
  void noiseIsNotDecompressed(Compression compression) {
    for (long seed = 0; seed < ROUNDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      byte[] noise = new byte[random.nextInt(2_000)];
      random.nextBytes(noise);
      ByteBuffer batch = TestBatch.raw(compression, random.nextInt(1, 10), noise);
      assertThat(validate(batch, compression + " seed " + seed)).isFalse();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NONE", "LZ4"})
  @Tag("slow")
  void scannerAndCursorReadAlike(Compression compression) {
    int accepted = 0;
    for (long seed = 0; seed < 10L * ROUNDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      int count = random.nextInt(1, 8);
      ByteBuffer plain = TestRecord.batch(Compression.NONE, TestRecord.random(random, count));
      int start = RecordBatches.HEADER_SIZE;
      ByteBuffer records =
          (random.nextBoolean()
                  ? flipped(random, TestBatch.copy(plain), start, 1)
                  : extremes(random, TestBatch.copy(plain), start))
              .position(start)
              .slice();
      ByteBuffer stored = compression.compress(records, compression.defaultLevel());
      ByteBuffer batch = TestBatch.raw(compression, count, TestBatch.array(stored));
      List<String> expected = cursorSees(batch);
      assertThat(scannerSees(batch)).as("seed %d", seed).isEqualTo(expected);
      accepted += expected == null ? 0 : 1;
    }
    assertThat(accepted).isStrictlyBetween(0, 10 * ROUNDS);
  }

  private static @Nullable List<String> cursorSees(ByteBuffer entry) {
    List<String> all = new ArrayList<>();
    try (RecordCursor each = BatchValidator.single(entry).records(DecompressionLimit.UNLIMITED)) {
      while (each.next()) {
        all.add(each.offset() + " " + each.timestamp() + " " + each.hasKey());
      }
      return all;
    } catch (InvalidBatchException e) {
      return null;
    }
  }

  private static @Nullable List<String> scannerSees(ByteBuffer entry) {
    List<String> all = new ArrayList<>();
    try (RecordScanner each = BatchValidator.single(entry).scan(DecompressionLimit.UNLIMITED)) {
      while (each.next()) {
        all.add(each.offset() + " " + each.timestamp() + " " + each.hasKey());
      }
      return all;
    } catch (InvalidBatchException e) {
      return null;
    }
  }

  /// The reverse does not hold: Kafka treats every negative size as null, and we only -1.
  @Test
  void whatWeAcceptKafkaReadsAlike() {
    for (long seed = 0; seed < 2L * ROUNDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      ByteBuffer batch =
          TestRecord.batch(Compression.NONE, TestRecord.random(random, random.nextInt(1, 5)));
      ByteBuffer damaged = flipped(random, TestBatch.copy(batch), RecordBatches.HEADER_SIZE, 1);
      TestBatch.withCrc(damaged);
      List<String> ours = read(damaged);
      List<String> kafkas = kafkaReads(damaged);
      if (ours != null) {
        assertThat(kafkas).as("seed %d", seed).isEqualTo(ours);
      }
    }
  }

  private static @Nullable List<String> read(ByteBuffer entry) {
    List<String> all = new ArrayList<>();
    try (RecordCursor cursor = BatchValidator.single(entry).records(DecompressionLimit.UNLIMITED)) {
      while (cursor.next()) {
        all.add(
            cursor.offset()
                + " "
                + cursor.timestamp()
                + " "
                + hash(cursor.key())
                + " "
                + hash(cursor.value())
                + " "
                + cursor.headerCount());
      }
      return all;
    } catch (InvalidBatchException e) {
      return null;
    }
  }

  private static @Nullable List<String> kafkaReads(ByteBuffer entry) {
    List<String> all = new ArrayList<>();
    try {
      for (Record r : MemoryRecords.readableRecords(entry.duplicate()).records()) {
        all.add(
            r.offset()
                + " "
                + r.timestamp()
                + " "
                + hash(r.key())
                + " "
                + hash(r.value())
                + " "
                + r.headers().length);
      }
      return all;
    } catch (RuntimeException e) {
      return null;
    }
  }

  private static int hash(@Nullable ByteBuffer bytes) {
    return bytes == null ? 0 : bytes.hashCode();
  }

  @Test
  @Tag("slow")
  void theQuickCheckAcceptsOnlyWhatTheCursorReads() {
    int accepted = 0;
    for (long seed = 0; seed < 25L * ROUNDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      int count = random.nextInt(1, 8);
      ByteBuffer batch =
          TestBatch.copy(TestRecord.batch(Compression.NONE, TestRecord.random(random, count)));
      switch (random.nextInt(4)) {
        case 0 -> flipped(random, batch, RecordBatches.HEADER_SIZE, 1);
        case 1 -> extremes(random, batch, RecordBatches.HEADER_SIZE);
        case 2 ->
            batch = truncated(batch, random.nextInt(RecordBatches.HEADER_SIZE + 1, batch.limit()));
        default -> {}
      }
      BatchCursor cursor = BatchValidator.single(batch);
      PlainRecords quick = new PlainRecords(RecordCursor.storedRecords(cursor));
      if (quick.scan(count)) {
        accepted++;
        assertAgreesWithTheCursor(quick, cursor, "seed " + seed);
      }
    }
    assertThat(accepted).isStrictlyBetween(ROUNDS, 25 * ROUNDS);
  }

  private static void assertAgreesWithTheCursor(
      PlainRecords quick, BatchCursor batch, String what) {
    LongSummaryStatistics deltas = new LongSummaryStatistics();
    boolean allHaveKeys = true;
    try (RecordCursor each = batch.records(DecompressionLimit.UNLIMITED)) {
      while (each.next()) {
        assertThat(each.offset() - batch.baseOffset()).as(what).isEqualTo(deltas.getCount());
        deltas.accept(each.timestamp() - batch.baseTimestamp());
        allHaveKeys &= each.hasKey();
      }
    }
    assertThat(quick.minTimestampDelta()).as(what).isEqualTo(deltas.getMin());
    assertThat(quick.maxTimestampDelta()).as(what).isEqualTo(deltas.getMax());
    assertThat(quick.allHaveKeys()).as(what).isEqualTo(allHaveKeys);
  }
}
