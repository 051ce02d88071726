package io.millrace.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Host;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.BatchFilter;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.producer.AppendOrigin;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Logs with batches that compaction has emptied or thinned out, copied as a follower gets them.
class ConsumerReadsTest {
  private static final Path PATH = Path.of("/data");

  @Test
  @Tag("slow")
  void aResponseHasARecordWhereverOneFollows() {
    for (long seed = 0; seed < 30L * Integer.getInteger("millrace.rounds", 1); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      try {
        withLog(random.nextInt(100, 5_000), (host, log) -> check(host, log, random));
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  private static void check(Host host, PartitionLog log, SplittableRandom random)
      throws IOException, InterruptedException {
    TreeSet<Long> records = new TreeSet<>();
    List<Long> ends = new ArrayList<>();
    List<ByteBuffer> written = new ArrayList<>();
    int emptyInTen = random.nextInt(11);
    for (int i = 0; i < 60; i++) {
      long base = log.logEndOffset() + (i > 0 && random.nextInt(4) == 0 ? 5 : 0);
      int keptInTen = random.nextInt(10) < emptyInTen ? 0 : random.nextInt(1, 15);
      written.add(
          append(log, base, 6, offset -> random.nextInt(10) < keptInTen && records.add(offset)));
      ends.add(log.logEndOffset());
    }
    if (random.nextBoolean()) {
      host.clock().sleep(Duration.ofSeconds(1)); // no batch is recent any more
    }
    for (long offset = 0; offset < log.logEndOffset(); offset++) {
      long bound =
          random.nextBoolean() ? log.logEndOffset() : ends.get(random.nextInt(ends.size()));
      int maxBytes = random.nextBoolean() ? random.nextInt(400) : 1 << 20;
      if (offset < bound) {
        checkRead(log, offset, maxBytes, bound, List.copyOf(records.subSet(offset, bound)));
      }
    }
    assertThat(Fixture.readAll(log, 0, 300).stream().map(Fixture.Stored::bytes))
        .as("what followers get")
        .containsExactlyElementsOf(written);
  }

  private static void checkRead(
      PartitionLog log, long offset, int maxBytes, long bound, List<Long> expected)
      throws IOException {
    ConsumerReads.Result read = ConsumerReads.read(log, offset, maxBytes, bound, true).orThrow();
    boolean isCut = read.slice().isCut();
    List<Fixture.Stored> batches = batches(read.slice());
    assertThat(read.hasRecords()).isEqualTo(!expected.isEmpty());
    if (expected.isEmpty()) {
      assertThat(batches).extracting(Fixture.Stored::lastOffset).containsExactly(bound - 1);
      return;
    }
    List<Long> found = new ArrayList<>();
    for (Fixture.Stored batch : batches) {
      List<Long> offsets = offsets(batch).stream().filter(each -> each >= offset).toList();
      assertThat(offsets).isNotEmpty();
      found.addAll(offsets);
    }
    assertThat(found).isNotEmpty().isEqualTo(isCut ? expected.subList(0, found.size()) : expected);
    assertThat(batches.size() == 1 || read.slice().sizeInBytes() <= maxBytes).isTrue();
  }

  @Test
  void manyEmptyBatchesArePassedInOneReadAndManyGapsInSeveral() {
    withLog(
        1 << 20,
        (_, log) -> {
          for (int i = 0; i < 3_000; i++) {
            append(log, i, 1, _ -> false);
          }
          for (int i = 3_000; i < 6_000; i++) {
            append(log, i, 1, offset -> offset % 2 == 0);
          }
          assertThat(batches(ConsumerReads.read(log, 0, 1, 6_000, true).orThrow().slice()))
              .extracting(Fixture.Stored::baseOffset)
              .containsExactly(3_000L);
          assertThat(ConsumerReads.read(log, 0, 62, 6_000, false).orThrow().slice().sizeInBytes())
              .isZero();
          LogSlice first = ConsumerReads.read(log, 0, 1 << 20, 6_000, true).orThrow().slice();
          assertThat(first.isCut()).isTrue();
          assertThat(batches(first)).hasSize(1_000);
          assertThat(
                  batches(ConsumerReads.read(log, 4_999, 1 << 20, 6_000, true).orThrow().slice()))
              .hasSize(500);
        });
  }

  private interface Check {
    void run(Host host, PartitionLog log) throws IOException, InterruptedException;
  }

  private static void withLog(int segmentBytes, Check check) {
    LogConfig config =
        ConfigBuilder.from(Fixture.CONFIG)
            .segmentBytes(segmentBytes)
            .indexIntervalBytes(200)
            .build();
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("node");
      simulation.run(
          host,
          "test",
          () -> {
            try (LogDirectory directory = LogDirectory.open(host, PATH, Fixture.OPTIONS)) {
              check.run(host, Fixture.openLog(directory, config));
            }
          });
    }
  }

  private static ByteBuffer append(PartitionLog log, long base, int count, LongPredicate isKept)
      throws IOException {
    Compression codec = base % 3 == 0 ? Compression.GZIP : Compression.NONE;
    BatchCursor batch =
        RecordBatches.over(
            Fixture.batch(new RecordBatchBuilder().compression(codec), count, 10, 1));
    batch.next();
    batch.setBaseOffset(base);
    batch.setPartitionLeaderEpoch(0);
    ByteBuffer kept = new BatchFilter().keep(batch, record -> isKept.test(record.offset()), 0);
    log.append(kept, 0, AppendOrigin.REPLICATION);
    return kept;
  }

  private static List<Fixture.Stored> batches(LogSlice slice) throws IOException {
    try (slice) {
      ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
      for (LogSlice.Range range : slice.ranges()) {
        slice.file().read(bytes.limit(bytes.position() + range.sizeInBytes()), range.position());
      }
      return Fixture.batches(bytes.flip());
    }
  }

  private static List<Long> offsets(Fixture.Stored stored) {
    BatchCursor batch = RecordBatches.over(stored.bytes());
    batch.next();
    List<Long> offsets = new ArrayList<>();
    try (RecordCursor records = batch.records(DecompressionLimit.UNLIMITED)) {
      while (records.next()) {
        offsets.add(records.offset());
      }
    }
    return offsets;
  }
}
