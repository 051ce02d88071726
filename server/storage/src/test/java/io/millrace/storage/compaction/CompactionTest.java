package io.millrace.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Clock;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.FaultyDisk;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.OffsetOutOfRangeException;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.ActiveProducer;
import io.millrace.storage.producer.AppendOrigin;
import io.millrace.storage.producer.PassingTransactions;
import io.millrace.storage.producer.VerificationGuard;
import io.millrace.storage.recovery.RecoveryCase;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentBatches;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Logs of keyed records, with several codecs, tombstones, and transactions that are committed and
/// aborted: after any number of compactions they have the last record of each key.
public class CompactionTest {
  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG)
          .cleanupPolicy(false, true)
          .segmentBytes(20_000)
          .indexIntervalBytes(300)
          .compaction(new LogConfig.Compaction(0.1, 0, Long.MAX_VALUE, Long.MAX_VALUE))
          .build();

  /// Tombstones and markers are removed by the second compaction.
  private static final LogConfig WITHOUT_TOMBSTONES =
      ConfigBuilder.from(CONFIG)
          .compaction(new LogConfig.Compaction(0.1, 0, Long.MAX_VALUE, 0))
          .build();

  /// Stands for the value of a deleted key.
  static final String TOMBSTONE = "(deleted)";

  private static final int KEY_BYTES = 1 << 20;
  private static final List<Compression> CODECS = List.of(Compression.values());

  @TempDir Path path;

  /// The values that readers of committed data must find.
  private final Map<String, String> expected = new HashMap<>();

  /// The pending changes of each producer's open transaction.
  private final Map<Long, Map<String, String>> open = new HashMap<>();

  private final Map<Long, Integer> sequences = new HashMap<>();
  private int values;

  public static void compact(PartitionLog log, int keyBytes) throws Exception {
    log.reshaping().roll(1);
    log.flush();
    log.noteCommitted(log.logEndOffset());
    long from = 0;
    var hash = new KeyHash(1, 2);
    var dirty = DirtyPart.of(log, log.reshaping().revision(), from, Long.MAX_VALUE / 2);
    while (dirty.isPresent()) {
      long to =
          Compaction.run(dirty.get(), hash, keyBytes, Fixture.host().clock(), _ -> {})
              .compactedTo();
      assertThat(to).isGreaterThan(from);
      from = to;
      dirty = DirtyPart.of(log, log.reshaping().revision(), from, Long.MAX_VALUE / 2);
    }
  }

  private void append(PartitionLog log, SplittableRandom random) throws IOException {
    long producer = random.nextInt(5);
    if (producer > 0 && open.containsKey(producer) && random.nextInt(4) == 0) {
      end(log, producer, random.nextBoolean());
      return;
    }
    RecordBatchBuilder builder =
        new RecordBatchBuilder().compression(CODECS.get(random.nextInt(CODECS.size())));
    int sequence = sequences.getOrDefault(producer, 0);
    if (producer > 0) {
      builder.producer(producer, (short) 0, sequence).transactional(true);
    }
    Map<String, String> changes =
        producer == 0 ? expected : open.computeIfAbsent(producer, _ -> new HashMap<>());
    int count = random.nextInt(1, 20);
    for (int i = 0; i < count; i++) {
      String key = "key-" + random.nextInt(random.nextInt(10) == 0 ? 1000 : 40);
      String value = random.nextInt(8) == 0 ? TOMBSTONE : "value-" + ++values;
      // Keys of the producers differ, so that the order of commits does not matter.
      String own = producer + key;
      changes.put(own, value);
      builder.append(values, bytes(own), value.equals(TOMBSTONE) ? null : bytes(value));
    }
    ByteBuffer batch = builder.build();
    if (producer == 0) {
      Fixture.append(log, batch);
      return;
    }
    sequences.put(producer, sequence + count);
    VerificationGuard guard =
        log.needsVerification(producer, (short) 0)
            ? log.beginVerification(producer, (short) 0, sequence)
            : VerificationGuard.NONE;
    log.append(batch, 0, AppendOrigin.CLIENT, guard);
  }

  private void end(PartitionLog log, long producer, boolean isCommit) throws IOException {
    Map<String, String> changes = open.remove(producer);
    if (isCommit && changes != null) {
      expected.putAll(changes);
    }
    Fixture.end(log, producer, 0, isCommit);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /// The last value of each key that a reader of committed data finds from `offset` on.
  public static Map<String, String> committed(PartitionLog log, long offset) throws IOException {
    Map<String, String> found = new HashMap<>();
    var aborted =
        new PassingTransactions(log.abortedTransactions(offset, log.logEndOffset()).orThrow());
    for (Fixture.Stored stored : Fixture.readAll(log, offset, 5_000)) {
      BatchCursor batch = RecordBatches.over(stored.bytes());
      batch.next();
      if (batch.isControl()
          || (batch.isTransactional()
              && aborted.noteBatchAndCheckAborted(batch.producerId(), batch.lastOffset()))) {
        continue;
      }
      try (RecordCursor records = batch.records(DecompressionLimit.UNLIMITED)) {
        while (records.next()) {
          found.put(text(records.key()), text(records.value()));
        }
      }
    }
    return found;
  }

  private static String text(@Nullable ByteBuffer bytes) {
    return bytes == null ? TOMBSTONE : StandardCharsets.UTF_8.decode(bytes).toString();
  }

  private static Map<String, String> withoutTombstones(Map<String, String> all) {
    Map<String, String> values = new TreeMap<>(all);
    values.values().removeIf(TOMBSTONE::equals);
    return values;
  }

  @Test
  @Tag("slow")
  void lastRecordOfEachKeyStays() throws Exception {
    for (int seed = 0; seed < 8; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      expected.clear();
      open.clear();
      sequences.clear();
      Path directory = path.resolve("seed-" + seed);
      LogConfig config = seed % 2 == 0 ? CONFIG : WITHOUT_TOMBSTONES;
      for (int round = 0; round < 4; round++) {
        try (LogDirectory opened = Fixture.open(directory)) {
          PartitionLog log = Fixture.openLog(opened, config);
          assertThat(log.damage().cases()).noneMatch(RecoveryCase::isDamage);
          assertThat(withoutTombstones(committed(log, 0))).isEqualTo(withoutTombstones(expected));
          for (int i = 0; i < 200; i++) {
            append(log, random);
          }
          for (long producer : List.copyOf(open.keySet())) {
            end(log, producer, random.nextBoolean());
          }
          long end = log.logEndOffset();
          List<ActiveProducer> producers = log.activeProducers();
          compact(log, random.nextInt(4) > 0 ? KEY_BYTES : 3_000);
          assertThat(log.logEndOffset()).isEqualTo(end);
          assertThat(log.activeProducers()).isEqualTo(producers);
          Map<String, String> found = committed(log, 0);
          assertThat(withoutTombstones(found)).isEqualTo(withoutTombstones(expected));
          if (config.equals(CONFIG)) {
            assertThat(found).isEqualTo(expected);
          }
          assertRecordsAreUnique(log, 0);
        }
      }
    }
  }

  /// All of the log but the active segment, which is empty, is compacted.
  private static void assertRecordsAreUnique(PartitionLog log, long from) throws IOException {
    Map<String, Long> offsets = new HashMap<>();
    for (Fixture.Stored stored : Fixture.readAll(log, from, 100_000)) {
      BatchCursor batch = RecordBatches.over(stored.bytes());
      batch.next();
      if (!batch.isControl()) {
        try (RecordCursor records = batch.records(DecompressionLimit.UNLIMITED)) {
          while (records.next()) {
            assertThat(offsets.put(text(records.key()), records.offset())).isNull();
          }
        }
      }
    }
  }

  @Test
  void markersAndTombstonesGoAfterTheirTime() throws Exception {
    try (LogDirectory opened = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(opened, WITHOUT_TOMBSTONES);
      for (int i = 0; i < 50; i++) {
        Fixture.append(
            log, new RecordBatchBuilder().append(i, bytes("key-" + i % 10), null).build());
        log.append(
            new RecordBatchBuilder()
                .producer(7 + i, (short) 0, 0)
                .transactional(true)
                .append(i, bytes("key-" + i % 10), bytes("x"))
                .build(),
            0,
            AppendOrigin.CLIENT,
            log.beginVerification(7 + i, (short) 0, 0));
        Fixture.end(log, 7 + i, 0, i % 2 == 0);
      }
      log.expireProducers(Long.MAX_VALUE, 0);
      for (int i = 0; i < 4; i++) {
        compact(log, KEY_BYTES);
        Fixture.append(log, new RecordBatchBuilder().append(1, bytes("last"), null).build());
      }
      assertThat(withoutTombstones(committed(log, 0)))
          .containsOnlyKeys("key-0", "key-2", "key-4", "key-6", "key-8");
      // A batch and a marker for each, the first batch of the epoch, and the last ones of segments.
      assertThat(Fixture.readAll(log, 0, 100_000).size()).isLessThan(14);
      assertThat(log.abortedTransactions(0, log.logEndOffset()).orThrow()).isEmpty();
    }
  }

  @Test
  void anOpenTransactionReplacesNoValue() throws Exception {
    try (LogDirectory opened = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(opened, CONFIG);
      Fixture.append(log, new RecordBatchBuilder().append(1, bytes("k"), bytes("kept")).build());
      log.reshaping().roll(1);
      log.append(
          new RecordBatchBuilder()
              .producer(7, (short) 0, 0)
              .transactional(true)
              .append(2, bytes("k"), bytes("aborted"))
              .build(),
          0,
          AppendOrigin.CLIENT,
          log.beginVerification(7, (short) 0, 0));

      compact(log, KEY_BYTES);
      Fixture.end(log, 7, 0, false);

      assertThat(committed(log, 0)).containsExactly(Map.entry("k", "kept"));
    }
  }

  /// Retention deletes the first segments while the log is compacted. The remaining old values must
  /// be removed before the tombstones do.
  @Test
  void whatRetentionHasOvertakenIsCompactedAgain() throws Exception {
    LogConfig config = ConfigBuilder.from(CONFIG).fileDeleteDelayMs(60_000).build();
    try (LogDirectory opened = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(opened, config);
      for (int i = 0; i < 1_000; i++) {
        Fixture.append(
            log, new RecordBatchBuilder().append(i, bytes("key-" + i % 7), bytes("" + i)).build());
      }
      log.reshaping().roll(1);
      log.flush();
      DirtyPart dirty = DirtyPart.of(log, 0, 0, 1).orElseThrow();
      assertThat(dirty.segments()).hasSizeGreaterThan(3);
      long third = dirty.segments().get(2).baseOffset();
      Compaction.Pace retention =
          _ -> {
            if (log.logStartOffset() < third) {
              log.advanceLogStartOffset(third);
              assertThat(log.reshaping().deleteExpired(0)).isEqualTo(2);
            }
          };
      var hash = new KeyHash(1, 2);
      Clock clock = Fixture.host().clock();
      assertThat(Compaction.run(dirty, hash, KEY_BYTES, clock, retention).compactedTo()).isZero();
      assertThatThrownBy(() -> Compaction.run(dirty, hash, KEY_BYTES, clock, _ -> {}))
          .as("begun too late")
          .isInstanceOf(OffsetOutOfRangeException.class);
      compact(log, KEY_BYTES);
      assertThat(committed(log, third)).hasSize(7).containsEntry("key-5", "999");
      assertRecordsAreUnique(log, third);
    }
  }

  /// If old values counted as compacted, they would reappear when their tombstones are removed.
  @Test
  void howFarALogIsCompactedSaysNothingOfOtherRecords() throws Exception {
    try (LogDirectory opened = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(opened, Fixture.CONFIG);
      Fixture.append(log, Fixture.batch(10, 10, 1));
      Fixture.append(log, Fixture.batch(10, 10, 1));
      log.reshaping().noteCompacted(20, log.reshaping().revision());
    }
    try (LogDirectory opened = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(opened, Fixture.CONFIG);
      assertThat(log.reshaping().compactedTo()).isEqualTo(20);
      log.truncateTo(20);
      assertThat(log.reshaping().compactedTo()).isEqualTo(20);
      int before = log.reshaping().revision();
      log.truncateTo(10);
      assertThat(log.reshaping().compactedTo()).isZero();
      log.reshaping().noteCompacted(20, before);
      assertThat(log.reshaping().compactedTo()).as("compacted before it was cut").isZero();
      log.reshaping().noteCompacted(10, log.reshaping().revision());
      opened.deleteLog(Fixture.PARTITION);
      PartitionLog next = opened.openLog(Fixture.PARTITION, new Uuid(1, 2), Fixture.CONFIG);
      log.reshaping().noteCompacted(10, log.reshaping().revision());
      assertThat(next.reshaping().compactedTo()).isZero();
    }
  }

  /// A follower that has lost its last segment copies their records again, also old values.
  @Test
  void aLogThatHasLostItsEndIsNotCompactedThere() throws Exception {
    LogConfig config = ConfigBuilder.from(Fixture.CONFIG).segmentBytes(300).build();
    long last;
    try (LogDirectory opened = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(opened, config);
      for (int i = 0; i < 5; i++) {
        Fixture.append(log, Fixture.batch(10, 10, i));
      }
      log.reshaping().noteCompacted(50, log.reshaping().revision());
      last = log.view().segments().active().baseOffset();
    }
    Files.delete(Fixture.logFile(path, last));
    try (LogDirectory opened = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(opened, config);
      assertThat(log.logEndOffset()).isEqualTo(last);
      log.truncateTo(log.damage().lostFrom());
      assertThat(log.reshaping().compactedTo()).isZero();
    }
  }

  @Test
  void aLogCanBeCutAlthoughNobodyCanReadHowFarItIsCompacted() throws Exception {
    try (LogDirectory opened = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(opened, Fixture.CONFIG);
      Fixture.append(log, Fixture.batch(10, 10, 1));
      Fixture.append(log, Fixture.batch(10, 10, 1));
      log.reshaping().noteCompacted(20, log.reshaping().revision());
    }
    FaultyDisk disk = new FaultyDisk(Fixture.host().disk());
    Host host = Fixture.withDisk(Fixture.host(), disk);
    try (LogDirectory opened = LogDirectory.open(host, path, Fixture.OPTIONS)) {
      PartitionLog log = Fixture.openLog(opened, Fixture.CONFIG);
      disk.beforeRead.set(
          () -> {
            throw new IOException("Input/output error");
          });
      log.truncateTo(10);
      assertThat(log.logEndOffset()).isEqualTo(10);
    }
    try (LogDirectory opened = Fixture.open(path)) {
      assertThat(Fixture.openLog(opened, Fixture.CONFIG).reshaping().compactedTo()).isZero();
    }
  }

  /// Keys that do not all fit into memory take several rounds. `-Dcompaction.keys=100000000` and
  /// `-Dcompaction.key.bytes=134217728` try a large log with the memory of a broker's default.
  @Test
  void anyNumberOfKeysFitsIntoAnyMemory() throws Exception {
    int keys = Integer.getInteger("compaction.keys", 20_000);
    int keyBytes = Integer.getInteger("compaction.key.bytes", 50_000);
    int recordsEach = 2;
    int batch = 1_000;
    try (LogDirectory opened = Fixture.open(path)) {
      LogConfig config = ConfigBuilder.from(CONFIG).segmentBytes(1 << 24).build();
      PartitionLog log = Fixture.openLog(opened, config);
      for (int first = 0; first < keys * recordsEach; first += batch) {
        var builder = new RecordBatchBuilder();
        for (int i = first; i < first + batch; i++) {
          builder.append(1, ByteBuffer.allocate(4).putInt(i % keys).array(), new byte[0]);
        }
        Fixture.append(log, builder.build());
      }
      long before = log.sizeInBytes();
      compact(log, keyBytes);
      assertThat(log.sizeInBytes()).isLessThan(before / recordsEach + before / 50);

      long found = 0;
      for (Segment segment : log.view().segments()) {
        try (SegmentBatches batches = new SegmentBatches(segment)) {
          while (batches.next()) {
            found += batches.batch().recordCount();
          }
        }
      }
      assertThat(found).isEqualTo(keys);
    }
  }

  /// A reader that has seen a value must have `delete.retention.ms` to reach its tombstone.
  @Test
  void aTombstoneGetsNoHorizonBeforeItsValuesAreGone() throws Exception {
    try (LogDirectory opened = Fixture.open(path)) {
      PartitionLog log =
          Fixture.openLog(opened, ConfigBuilder.from(CONFIG).segmentBytes(1 << 24).build());
      for (int key = 0; key < 10_000; key++) {
        Fixture.append(log, new RecordBatchBuilder().append(1, bytes("k" + key), null).build());
      }
      log.reshaping().roll(1);
      log.flush();
      var dirty = DirtyPart.of(log, log.reshaping().revision(), 0, Long.MAX_VALUE / 2);

      long mapped =
          Compaction.run(
                  dirty.orElseThrow(), new KeyHash(1, 2), 50_000, Fixture.host().clock(), _ -> {})
              .compactedTo();

      assertThat(mapped).isBetween(1L, 9_000L);
      try (SegmentBatches batches = new SegmentBatches(log.view().segments().first())) {
        while (batches.next()) {
          assertThat(batches.batch().hasDeleteHorizon())
              .isEqualTo(batches.batch().lastOffset() < mapped);
        }
      }
    }
  }

  @Test
  @Timeout(120)
  void logsAreCompactedInTheBackground() throws Exception {
    try (LogDirectory opened = Fixture.open(path)) {
      PartitionLog log =
          Fixture.openLog(opened, ConfigBuilder.from(CONFIG).segmentBytes(1 << 30).build());
      for (int i = 0; i < 3_000; i++) {
        Fixture.append(
            log, new RecordBatchBuilder().append(i, bytes("key-" + i % 7), bytes("" + i)).build());
      }
      long before = log.sizeInBytes();
      opened.compactWith(
          new CompactionOptions(true, Duration.ofMillis(1), KEY_BYTES, Double.MAX_VALUE));
      while (log.sizeInBytes() > before / 100) {
        Thread.sleep(1);
      }
      assertThat(committed(log, 0)).hasSize(7).containsEntry("key-3", "2999");
    }
  }

  /// Old values from another replica would count as compacted, and reappear when their tombstones
  /// are removed.
  @Test
  void whatIsRepairedWhileTheCompactorLooksAtItIsCompactedAgain() throws Exception {
    Host host = Fixture.host();
    FaultyDisk disk = new FaultyDisk(host.disk());
    try (LogDirectory opened =
        LogDirectory.open(Fixture.withDisk(host, disk), path, Fixture.OPTIONS)) {
      PartitionLog log =
          Fixture.openLog(opened, ConfigBuilder.from(CONFIG).segmentBytes(1 << 30).build());
      for (int i = 0; i < 10; i++) {
        Fixture.append(
            log, new RecordBatchBuilder().append(i, bytes("old"), bytes("" + i)).build());
      }
      log.reshaping().roll(1);
      log.reshaping().noteCompacted(10, log.reshaping().revision());
      Fixture.append(
          log, new RecordBatchBuilder().append(10, bytes("new"), new byte[200_000]).build());
      // The compactor rolls a new segment, because this one is large.
      disk.hasRoomFor =
          _ -> {
            disk.hasRoomFor = _ -> true;
            try {
              log.reshaping().forgetCompacted();
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
            return true;
          };
      opened.compactWith(
          new CompactionOptions(true, Duration.ofMillis(1), KEY_BYTES, Double.MAX_VALUE));
      while (log.reshaping().compactedTo() < 11) {
        Thread.sleep(1);
      }
      assertRecordsAreUnique(log, 0);
    }
  }

  /// The live records of the first log do not fit. The second is as large, but mostly superseded.
  @Test
  @Timeout(120)
  void aLogThatCannotBeCompactedHoldsUpNoOther() throws Exception {
    Host host = Fixture.host();
    FaultyDisk disk = new FaultyDisk(host.disk());
    LogConfig config = ConfigBuilder.from(CONFIG).segmentBytes(1 << 30).build();
    try (LogDirectory opened =
        LogDirectory.open(Fixture.withDisk(host, disk), path, Fixture.OPTIONS)) {
      PartitionLog large = opened.openLog(new TopicPartition("a", 0), new Uuid(1, 1), config);
      PartitionLog small = opened.openLog(new TopicPartition("b", 0), new Uuid(2, 2), config);
      for (int i = 0; i < 500; i++) {
        byte[] value = new byte[i < 10 ? 1_000_000 : 1];
        Fixture.append(
            large,
            new RecordBatchBuilder().append(i, bytes("key" + Math.min(i, 10)), value).build());
        Fixture.append(small, new RecordBatchBuilder().append(i, bytes("key"), value).build());
      }
      long before = small.sizeInBytes();
      long largeBefore = large.sizeInBytes();
      disk.mostUsableBytes = 8_500 << 10;
      small.home().reserve().review();
      opened.compactWith(
          new CompactionOptions(true, Duration.ofMillis(1), KEY_BYTES, Double.MAX_VALUE));
      while (small.sizeInBytes() > before / 100) {
        Thread.sleep(1);
      }
      assertThat(large.sizeInBytes()).isEqualTo(largeBefore);
    }
  }

  @Test
  void aSegmentThatDoesNotFitHoldsUpNoLaterOneAndKeepsItsOutcomes() throws Exception {
    Host host = Fixture.host();
    FaultyDisk disk = new FaultyDisk(host.disk());
    try (LogDirectory opened =
        LogDirectory.open(Fixture.withDisk(host, disk), path, Fixture.OPTIONS)) {
      PartitionLog log =
          Fixture.openLog(
              opened, ConfigBuilder.from(WITHOUT_TOMBSTONES).segmentBytes(1 << 30).build());
      for (int i = 0; i < 6; i++) {
        Fixture.append(
            log,
            new RecordBatchBuilder()
                .append(i, bytes("large" + i % 5), new byte[1_000_000])
                .build());
      }
      SplittableRandom random = new SplittableRandom(1);
      for (int i = 0; i < 400; i++) {
        append(log, random);
        if (i == 200) {
          log.reshaping().roll(1);
        }
      }
      for (long producer : List.copyOf(open.keySet())) {
        end(log, producer, false);
      }
      long before = log.sizeInBytes();
      disk.mostUsableBytes = 8_500 << 10;
      log.home().reserve().review();
      for (int round = 0; round < 3; round++) {
        assertThatThrownBy(() -> compact(log, KEY_BYTES)).isInstanceOf(DiskFullException.class);
      }
      assertThat(log.sizeInBytes()).isBetween(6_000_000L, before - 1);
      assertThat(committed(log, 6)).isEqualTo(expected);
    }
  }

  @Test
  void aSegmentEndsWithItsTimeWithoutTraffic() throws Exception {
    try (LogDirectory opened = Fixture.open(path)) {
      LogConfig config = ConfigBuilder.from(CONFIG).segmentMs(60_000).build();
      PartitionLog log = Fixture.openLog(opened, config);
      // An old timestamp, as of copied data, says nothing about how long the segment has been
      // there.
      Fixture.append(log, new RecordBatchBuilder().append(1, bytes("key"), bytes("x")).build());
      long nowMs = Fixture.host().clock().wallMs();

      log.reshaping().deleteExpired(nowMs + 50_000);
      assertThat(log.view().segments().count()).isEqualTo(1);
      log.reshaping().deleteExpired(nowMs + 61_000);
      assertThat(log.view().segments().count()).isEqualTo(2);
      log.reshaping().deleteExpired(nowMs + 200_000);
      assertThat(log.view().segments().count()).isEqualTo(2);
    }
  }
}
