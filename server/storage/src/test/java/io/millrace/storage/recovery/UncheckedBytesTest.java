package io.millrace.storage.recovery;

import static io.millrace.storage.Fixture.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Disk;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.checkpoint.CompactedOffset;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.OffsetIndex;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentBatches;
import io.millrace.storage.segment.TimeIndex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Some bytes on disk have no checksum of Kafka's formats: the offset and length of a batch, and
/// indexes. A flipped bit in them never changes what a reader gets without an error.
final class UncheckedBytesTest {
  private static final int BATCHES = 9;
  private static final int BATCH_BYTES = batch(1, 300, 0).remaining();
  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG).indexIntervalBytes(500).build();

  @TempDir Path data;
  @TempDir Path copies;

  @BeforeEach
  void write() throws IOException {
    try (LogDirectory directory = Fixture.open(data)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      for (int i = 0; i < BATCHES; i++) {
        Fixture.append(log, batch(1, 300, 1000 + 16 * i));
      }
      log.reshaping().roll(1);
      Fixture.append(log, batch(1, 300, 2000));
    }
  }

  private static void flip(Path file, int position, int bit) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[position] ^= (byte) (1 << bit);
    Files.write(file, bytes);
  }

  private static int readUntilDamage(PartitionLog log, int maxBytes) throws IOException {
    int next = 0;
    try {
      while (next < BATCHES) {
        List<Fixture.Stored> some = Fixture.read(log, next, maxBytes, BATCHES);
        assertThat(some).as("at offset %d", next).isNotEmpty();
        for (Fixture.Stored each : some) {
          assertThat(each.baseOffset()).isEqualTo(next);
          assertThat(BatchHeader.maxTimestamp(each.bytes(), 0)).isEqualTo(1000 + 16 * next++);
        }
      }
    } catch (DamagedBatchException e) {
      // The reader waits for the repair.
    }
    return next;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1000, 1200})
  @Tag("slow")
  void aReaderStopsAtAWrongOffsetWhereverItsResponseEnds(int maxBytes) throws IOException {
    for (int damaged = 0; damaged < BATCHES; damaged++) {
      for (int bit = 0; bit < 4; bit++) {
        flip(Fixture.logFile(data, 0), damaged * BATCH_BYTES + 7, bit);
        Path copy = copies.resolve(damaged + "-" + bit);
        Fixture.copy(data, copy);
        flip(Fixture.logFile(data, 0), damaged * BATCH_BYTES + 7, bit);
        try (LogDirectory directory = Fixture.open(copy)) {
          int end = readUntilDamage(Fixture.openLog(directory, CONFIG), maxBytes);
          assertThat(end).as("batch %d, bit %d", damaged, bit).isLessThanOrEqualTo(damaged);
        }
      }
    }
  }

  /// Compaction would drop a batch with a lower offset as superseded, and the evidence with it.
  @Test
  void compactionGetsNoBatchWithAWrongOffsetOrLength() throws IOException {
    try (LogDirectory directory = Fixture.open(data)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      for (int damaged : new int[] {0, 5, BATCHES - 1}) {
        for (int bit = 0; bit < 96; bit++) {
          flip(Fixture.logFile(data, 0), damaged * BATCH_BYTES + bit / 8, bit % 8);
          List<Long> offsets = new ArrayList<>();
          try (SegmentBatches batches = new SegmentBatches(log.view().segments().first())) {
            assertThatThrownBy(
                    () -> {
                      while (batches.next()) {
                        offsets.add(batches.batch().baseOffset());
                      }
                    })
                .isInstanceOf(DamagedBatchException.class);
          }
          assertThat(offsets).isEqualTo(LongStream.range(0, damaged).boxed().toList());
          flip(Fixture.logFile(data, 0), damaged * BATCH_BYTES + bit / 8, bit % 8);
        }
      }
    }
  }

  @Test
  void aHeaderOfZerosIsDamageAlsoIfTheBatchIsAboveTheFetchSize() throws IOException {
    try (FileChannel file = FileChannel.open(Fixture.logFile(data, 0), StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.allocate(BatchHeader.SIZE));
    }
    try (LogDirectory directory = Fixture.open(data)) {
      assertThat(readUntilDamage(Fixture.openLog(directory, CONFIG), 100)).isZero();
    }
  }

  @Test
  @Tag("slow")
  void aWrongTimeIndexChangesNoLookup() throws IOException {
    Path index = Fixture.file(data, 0, LogNames.TIME_INDEX);
    byte[] intact = Files.readAllBytes(index);
    assertThat(intact.length).isGreaterThan(2 * TimeIndex.ENTRY_SIZE);
    for (int entry = 0; entry < intact.length; entry += TimeIndex.ENTRY_SIZE) {
      for (int[] place : new int[][] {{6, 1}, {7, 5}, {7, 6}, {11, 1}, {11, 2}, {10, 0}}) {
        Files.write(index, intact);
        flip(index, entry + place[0], place[1]);
        try (LogDirectory directory = Fixture.open(data)) {
          PartitionLog log = Fixture.openLog(directory, CONFIG);
          for (int i = 0; i < BATCHES; i++) {
            assertThat(
                    log.offsetForTimestamp(1000 + 16 * i, BATCHES).orThrow().orElseThrow().offset())
                .isEqualTo(i);
          }
        }
      }
    }
  }

  /// Appends wait for a rebuild, so it must not read the whole log.
  @Test
  void onlyTheWrongIndexIsRebuilt() throws IOException {
    flip(Fixture.file(data, 0, LogNames.OFFSET_INDEX), 7, 0);
    try (LogDirectory directory = Fixture.open(data)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      List<OffsetIndex> before =
          log.view().segments().toList().stream().map(Segment::offsetIndex).toList();
      assertThat(readUntilDamage(log, 1)).isEqualTo(BATCHES);
      assertThat(log.view().segments().first().offsetIndex()).isNotSameAs(before.getFirst());
      assertThat(log.view().segments().active().offsetIndex()).isSameAs(before.getLast());
    }
  }

  @Test
  void aLookupDoesNotPassABatchWhoseTimestampIsDamaged() throws IOException {
    flip(Fixture.logFile(data, 0), BATCH_BYTES + 41, 1);
    try (LogDirectory directory = Fixture.open(data)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      assertThatThrownBy(() -> log.offsetForTimestamp(1016, BATCHES))
          .isInstanceOf(DamagedBatchException.class);
    }
  }

  @Test
  void theLargestTimestampIsNotTakenFromADamagedBatch() throws IOException {
    flip(Fixture.logFile(data, BATCHES), 29, 0);
    try (LogDirectory directory = Fixture.open(data)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      assertThatThrownBy(log::offsetOfMaxTimestamp).isInstanceOf(DamagedBatchException.class);
    }
  }

  @Test
  void aDamagedCompactedOffsetCountsAsUnknown() throws IOException {
    Disk disk = Fixture.host().disk();
    CompactedOffset.write(disk, data, 26);
    Path file = data.resolve("compacted-to");
    for (int bit = 0; bit < 8 * Files.size(file); bit++) {
      flip(file, bit / 8, bit % 8);
      assertThat(CompactedOffset.read(disk, data)).isZero();
      flip(file, bit / 8, bit % 8);
    }
    assertThat(CompactedOffset.read(disk, data)).isEqualTo(26);
    Files.writeString(file, "27\n");
    assertThat(CompactedOffset.read(disk, data)).as("of an earlier version").isEqualTo(27);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void batchesWithinARecordAreNotSalvaged(boolean isTorn) throws IOException {
    ByteBuffer inner = batch(1, 300, 0);
    inner.putLong(0, 5000);
    RecordBatchBuilder outer = new RecordBatchBuilder();
    byte[] value = new byte[2000];
    Arrays.fill(value, (byte) 1);
    outer.append(3000, null, ByteBuffer.wrap(value).put(inner).array());
    ByteBuffer last = outer.build();
    last.putLong(0, BATCHES + 1);
    byte[] bytes = new byte[last.remaining() - (isTorn ? 500 : 0)];
    last.get(bytes);
    bytes[bytes.length - 1] ^= 1;
    Files.write(Fixture.logFile(data, BATCHES), bytes, StandardOpenOption.APPEND);

    try (LogDirectory directory = Fixture.open(data)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      assertThat(log.logEndOffset()).isEqualTo(BATCHES + 1);
      assertThat(log.damage().isUnresolved()).isEqualTo(!isTorn);
    }
  }
}
