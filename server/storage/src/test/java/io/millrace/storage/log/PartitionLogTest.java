package io.millrace.storage.log;

import static io.millrace.storage.Fixture.CONFIG;
import static io.millrace.storage.Fixture.append;
import static io.millrace.storage.Fixture.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Host;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.TimestampType;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.FaultyDisk;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.Durability;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.health.LogDirectoryException;
import io.millrace.storage.producer.AppendOrigin;
import io.millrace.storage.recovery.RecoveryCase;
import io.millrace.storage.segment.DamagedBatchException;
import io.millrace.storage.segment.EpochEndOffset;
import io.millrace.storage.segment.LogSlice;
import io.millrace.storage.segment.TimestampAndOffset;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PartitionLogTest {
  /// `build/test long` tests every position; other runs use a step that cycles through the
  /// positions in a byte or field.
  private static final int STEP = Integer.getInteger("millrace.rounds", 1) > 1 ? 1 : 7;

  @TempDir Path path;
  private LogDirectory directory;

  @BeforeEach
  void open() throws IOException {
    directory = Fixture.open(path);
  }

  @AfterEach
  void close() throws IOException {
    directory.close();
  }

  private PartitionLog log(LogConfig config) throws IOException {
    return Fixture.openLog(directory, config);
  }

  @Test
  void assignsOffsetsAndReadsThemBack() throws IOException {
    PartitionLog log = log(CONFIG);
    assertThat(append(log, batch(3, 10, 1000))).isEqualTo(new AppendResult(0, 2, -1, 0, false));
    assertThat(append(log, batch(2, 10, 2000))).isEqualTo(new AppendResult(3, 4, -1, 0, false));
    assertThat(log.logEndOffset()).isEqualTo(5);
    List<Fixture.Stored> all = Fixture.readAll(log, 0, 1 << 20);
    assertThat(all).extracting(Fixture.Stored::baseOffset).containsExactly(0L, 3L);
    assertThat(Fixture.read(log, 4, 1 << 20, 5))
        .extracting(Fixture.Stored::baseOffset)
        .containsExactly(3L);
    assertThat(Fixture.read(log, 0, 1 << 20, 3))
        .extracting(Fixture.Stored::baseOffset)
        .containsExactly(0L);
    assertThat(Fixture.read(log, 5, 1 << 20, 5)).isEmpty();
    assertThatThrownBy(() -> log.read(6, 10, 6, true))
        .isInstanceOf(OffsetOutOfRangeException.class)
        .hasMessageContaining("offset 6 of orders-3 is outside of 0 to 5");
    assertThatThrownBy(() -> log.read(-1, 10, 6, true))
        .isInstanceOf(OffsetOutOfRangeException.class);
  }

  @Test
  void keepsTheLimitsOfARead() throws IOException {
    PartitionLog log = log(ConfigBuilder.from(CONFIG).indexIntervalBytes(500).build());
    int size = batch(1, 100, 0).remaining();
    for (int i = 0; i < 100; i++) {
      append(log, batch(1, 100, i));
    }
    try (LogSlice slice = log.read(10, size - 1, 100, false).orThrow()) {
      assertThat(slice.sizeInBytes()).isZero();
    }
    try (LogSlice slice = log.read(10, size - 1, 100, true).orThrow()) {
      assertThat(slice.sizeInBytes()).isEqualTo(size);
      assertThat(slice.position()).isEqualTo(10L * size);
    }
    assertThat(Fixture.read(log, 10, 3 * size + 1, 100)).hasSizeBetween(1, 3);
    assertThat(Fixture.read(log, 10, 50 * size, 12)).hasSize(2);
    assertThat(Fixture.readAll(log, 0, 777)).hasSize(100);
    assertThat(Fixture.readAll(log, 57, 20 * size)).hasSize(43);
  }

  @Test
  void rollsByBytes() throws IOException {
    PartitionLog log = log(ConfigBuilder.from(CONFIG).segmentBytes(1000).build());
    for (int i = 0; i < 20; i++) {
      append(log, batch(1, 300, i));
    }
    assertThat(log.view().segments()).hasSize(10);
    assertThat(Fixture.readAll(log, 0, 1 << 20)).hasSize(20);
    assertThat(Fixture.names(path))
        .contains("00000000000000000018.log", "00000000000000000016.index")
        .contains("00000000000000000016.timeindex", "partition.metadata");
  }

  @Test
  void rollsByTheTimeOfTheBatches() throws IOException {
    PartitionLog log = log(ConfigBuilder.from(CONFIG).segmentMs(1000).build());
    append(log, batch(1, 10, 5000));
    append(log, batch(1, 10, 6000));
    assertThat(log.view().segments()).hasSize(1);
    append(log, batch(1, 10, 6001));
    assertThat(log.view().segments()).hasSize(2);
    append(log, batch(1, 10, 100));
    assertThat(log.view().segments()).hasSize(2);
  }

  @Test
  void rollsWhenTheIndexIsFull() throws IOException {
    PartitionLog log =
        log(ConfigBuilder.from(CONFIG).indexIntervalBytes(0).segmentIndexBytes(12 * 4).build());
    for (int i = 0; i < 20; i++) {
      append(log, batch(1, 10, i));
    }
    assertThat(log.view().segments().count()).isGreaterThan(3);
    assertThat(Fixture.readAll(log, 0, 1 << 20)).hasSize(20);
  }

  @Test
  void rollsBeforeRelativeOffsetsOverflow() throws IOException {
    PartitionLog log = log(CONFIG);
    append(log, batch(1, 10, 1));
    ByteBuffer far = batch(1, 10, 1);
    RecordBatches.over(far).moveTo(0);
    far.putLong(0, Integer.MAX_VALUE + 10L);
    log.append(far, 5, AppendOrigin.REPLICATION);
    assertThat(log.view().segments()).hasSize(2);
    assertThat(log.logEndOffset()).isEqualTo(Integer.MAX_VALUE + 11L);
    assertThat(Fixture.read(log, 1, 100, log.logEndOffset()))
        .extracting(Fixture.Stored::baseOffset)
        .containsExactly(Integer.MAX_VALUE + 10L);
  }

  @Test
  void findsRecordsByTime() throws IOException {
    PartitionLog log =
        log(ConfigBuilder.from(CONFIG).segmentBytes(2000).indexIntervalBytes(200).build());
    for (int i = 0; i < 50; i++) {
      append(log, batch(2, 100, 1000 + 10L * i));
    }
    for (int i = 0; i < 50; i++) {
      assertThat(log.offsetForTimestamp(1000 + 10L * i, 100).orThrow())
          .contains(new TimestampAndOffset(1000 + 10L * i, 2L * i, 0));
      assertThat(log.offsetForTimestamp(1001 + 10L * i, 100).orThrow())
          .contains(new TimestampAndOffset(1001 + 10L * i, 2L * i + 1, 0));
    }
    assertThat(log.offsetForTimestamp(0, 100).orThrow())
        .contains(new TimestampAndOffset(1000, 0, 0));
    assertThat(log.offsetForTimestamp(2000, 100).orThrow()).isEmpty();
    assertThat(log.offsetForTimestamp(1490, 98).orThrow()).isEmpty();
    assertThat(log.offsetOfMaxTimestamp().orThrow()).contains(new TimestampAndOffset(1491, 99, 0));
    append(log, Fixture.compressed(Compression.LZ4, 5, 5000));
    append(log, batch(1, 10, 2000));
    assertThat(log.offsetOfMaxTimestamp().orThrow()).contains(new TimestampAndOffset(5004, 104, 0));
    assertThat(log.offsetForTimestamp(4000, 106).orThrow())
        .contains(new TimestampAndOffset(5000, 100, 0));
  }

  /// The first segments are deleted just before their index is read.
  @Test
  void aLookUpGoesOnBehindWhatRetentionDeletes(@TempDir Path root) throws IOException {
    FaultyDisk disk = new FaultyDisk(Fixture.host().disk());
    Host host = Fixture.withDisk(Fixture.host(), disk);
    try (LogDirectory opened = LogDirectory.open(host, root, Fixture.OPTIONS)) {
      PartitionLog log =
          Fixture.openLog(opened, ConfigBuilder.from(CONFIG).segmentBytes(1000).build());
      for (int i = 0; i < 20; i++) {
        append(log, batch(1, 300, 100 + i));
      }
      log.flush();
      disk.beforeRead.set(
          () -> {
            log.advanceLogStartOffset(4);
            assertThat(log.reshaping().deleteExpired(0)).isEqualTo(2);
          });
      assertThat(log.offsetForTimestamp(101, 20).orThrow())
          .contains(new TimestampAndOffset(104, 4, 0));
    }
  }

  /// The first segments are deleted just after the reader has checked its offset.
  @Test
  void aReadDoesNotSkipWhatRetentionDeletes() throws IOException {
    PartitionLog log = log(ConfigBuilder.from(CONFIG).segmentBytes(1000).build());
    for (int i = 0; i < 20; i++) {
      append(log, batch(1, 300, 100 + i));
    }
    log.flush();
    InvocationHandler racing =
        (_, method, arguments) -> {
          Object result = method.invoke(log.view(), arguments);
          if (method.getName().equals("startOffset")) {
            log.advanceLogStartOffset(4);
            var _ = log.reshaping().deleteExpired(0);
          }
          return result;
        };
    Class<?>[] types = {LogView.class};
    var view = (LogView) Proxy.newProxyInstance(getClass().getClassLoader(), types, racing);
    LookUps lookUps = new LookUps(log.path(), view, log.home(), log.partition(), (_, _) -> {});

    assertThatThrownBy(() -> lookUps.read(1, 1000, 20, true))
        .isInstanceOf(OffsetOutOfRangeException.class);
  }

  @Test
  void recompressesWhereTheTopicSaysSo() throws IOException {
    PartitionLog log = log(ConfigBuilder.from(CONFIG).compressionType("zstd").build());
    append(log, Fixture.compressed(Compression.GZIP, 50, 1000));
    append(log, Fixture.compressed(Compression.ZSTD, 50, 1000));
    append(log, batch(50, 100, 1000));
    for (Fixture.Stored stored : Fixture.readAll(log, 0, 1 << 20)) {
      BatchCursor cursor = RecordBatches.over(stored.bytes());
      assertThat(cursor.next()).isTrue();
      assertThat(cursor.compression()).isEqualTo(Compression.ZSTD);
      assertThat(cursor.recordCount()).isEqualTo(50);
    }
    assertThat(log.logEndOffset()).isEqualTo(150);
  }

  @Test
  void setsLogAppendTime() throws IOException {
    PartitionLog log = log(ConfigBuilder.from(CONFIG).logAppendTime(true).build());
    AppendResult result = append(log, batch(2, 10, 1000));
    assertThat(result.logAppendTimeMs()).isPositive();
    BatchCursor cursor = RecordBatches.over(Fixture.readAll(log, 0, 1000).getFirst().bytes());
    cursor.next();
    assertThat(cursor.timestampType()).isEqualTo(TimestampType.LOG_APPEND_TIME);
    assertThat(cursor.maxTimestamp()).isEqualTo(result.logAppendTimeMs());
  }

  @Test
  void refusesWhatIsInvalidAndAppendsNothing() throws IOException {
    PartitionLog log =
        log(ConfigBuilder.from(CONFIG).maxMessageBytes(2000).segmentBytes(1000).build());
    ByteBuffer damaged = batch(1, 10, 1);
    damaged.put(damaged.limit() - 1, (byte) 77);
    assertInvalid(log, damaged, ErrorCode.CORRUPT_MESSAGE);
    assertInvalid(log, batch(1, 3000, 1), ErrorCode.MESSAGE_TOO_LARGE);
    assertInvalid(log, batch(1, 1500, 1), ErrorCode.RECORD_LIST_TOO_LARGE);
    assertThat(log.logEndOffset()).isZero();
    assertThat(log.sizeInBytes()).isZero();
  }

  /// Consumers of librdkafka cannot get past a batch larger than they were promised.
  @Test
  void recompressionKeepsToTheLargestBatch() throws IOException {
    LogConfig config = ConfigBuilder.from(CONFIG).maxMessageBytes(2000).build();
    PartitionLog log = log(config);
    ByteBuffer dense =
        new RecordBatchBuilder()
            .compression(Compression.ZSTD)
            .append(1, null, new byte[10 << 20])
            .build();
    assertThat(dense.remaining()).isLessThan(2000);
    for (String type : List.of("uncompressed", "snappy", "lz4", "gzip")) {
      log.updateConfig(ConfigBuilder.from(config).compressionType(type).build());
      assertInvalid(log, dense, ErrorCode.MESSAGE_TOO_LARGE);
    }
    append(log, batch(1, 100, 1));
    assertThat(log.logEndOffset()).isEqualTo(1);
  }

  private static void assertInvalid(PartitionLog log, ByteBuffer batch, ErrorCode code) {
    assertThatThrownBy(() -> append(log, batch))
        .isInstanceOfSatisfying(
            InvalidBatchException.class, e -> assertThat(e.errorCode()).isEqualTo(code));
  }

  @Test
  void deletesRecordsAndSegments() throws IOException {
    PartitionLog log = log(ConfigBuilder.from(CONFIG).segmentBytes(1000).build());
    for (int i = 0; i < 20; i++) {
      append(log, batch(1, 300, i));
    }
    assertThat(log.advanceLogStartOffset(7)).isEqualTo(7);
    assertThat(log.advanceLogStartOffset(3)).isEqualTo(7);
    assertThat(log.logStartOffset()).isEqualTo(7);
    assertThatThrownBy(() -> log.advanceLogStartOffset(21))
        .isInstanceOf(OffsetOutOfRangeException.class);
    assertThatThrownBy(() -> log.read(6, 10, 20, true))
        .isInstanceOf(OffsetOutOfRangeException.class);
    assertThat(Fixture.readAll(log, 7, 1000).getFirst().baseOffset()).isEqualTo(7);
    log.flush();
    try (LogSlice held = log.read(7, 1000, 20, true).orThrow()) {
      log.reshaping().deleteExpired(System.currentTimeMillis());
      assertThat(log.view().segments().first().baseOffset()).isEqualTo(6);
      log.updateConfig(ConfigBuilder.from(CONFIG).segmentBytes(1000).retentionBytes(500).build());
      log.reshaping().deleteExpired(System.currentTimeMillis());
      assertThat(log.view().segments().first().baseOffset()).isEqualTo(18);
      assertThat(log.logStartOffset()).isEqualTo(18);
      directory.home().deletions().runDue(() -> {});
      assertThat(held.file().read(ByteBuffer.allocate(10), held.position())).isEqualTo(10);
    }
    assertThat(Fixture.names(path).stream().filter(name -> name.endsWith(".log")))
        .containsExactly("00000000000000000018.log");
    log.updateConfig(ConfigBuilder.from(CONFIG).retentionMs(1000).build());
    log.reshaping().deleteExpired(System.currentTimeMillis());
    assertThat(log.logStartOffset()).isEqualTo(20);
    assertThat(log.sizeInBytes()).isZero();
    append(log, batch(1, 10, 5));
    assertThat(log.logEndOffset()).isEqualTo(21);
  }

  @Test
  void retentionBySizeNeverLeavesLessThanItsLimit() throws IOException {
    PartitionLog log = log(ConfigBuilder.from(CONFIG).segmentBytes(1000).build());
    for (int i = 0; i < 6; i++) {
      append(log, batch(1, 300, i));
    }
    log.flush();
    long rest = log.sizeInBytes() - log.view().segments().first().sizeInBytes();

    log.updateConfig(ConfigBuilder.from(CONFIG).retentionBytes(rest + 1).build());
    assertThat(log.reshaping().deleteExpired(0)).isZero();
    log.updateConfig(ConfigBuilder.from(CONFIG).retentionBytes(rest).build());
    assertThat(log.reshaping().deleteExpired(0)).isOne();
    assertThat(log.sizeInBytes()).isEqualTo(rest);
  }

  @Test
  void tellsWhereEpochsEnd() throws IOException {
    PartitionLog log = log(CONFIG);
    log.append(batch(10, 10, 1), 2, AppendOrigin.CLIENT);
    log.append(batch(10, 10, 1), 4, AppendOrigin.CLIENT);
    assertThat(log.latestEpoch()).isEqualTo(4);
    assertThat(log.endOffsetForEpoch(1)).isEqualTo(new EpochEndOffset(1, 0));
    assertThat(log.endOffsetForEpoch(2)).isEqualTo(new EpochEndOffset(2, 10));
    assertThat(log.endOffsetForEpoch(3)).isEqualTo(new EpochEndOffset(2, 10));
    assertThat(log.endOffsetForEpoch(4)).isEqualTo(new EpochEndOffset(4, 20));
    assertThat(log.endOffsetForEpoch(5)).isEqualTo(EpochEndOffset.UNKNOWN);
    assertThat(log.endOffsetForEpoch(-1)).isEqualTo(EpochEndOffset.UNKNOWN);
  }

  @Test
  void truncates() throws IOException {
    PartitionLog log =
        log(ConfigBuilder.from(CONFIG).segmentBytes(1000).indexIntervalBytes(10).build());
    for (int i = 0; i < 20; i++) {
      log.append(batch(1, 300, i), i / 5, AppendOrigin.CLIENT);
    }
    log.truncateTo(13);
    assertThat(log.logEndOffset()).isEqualTo(13);
    assertThat(log.flushedOffset()).isEqualTo(13);
    assertThat(log.latestEpoch()).isEqualTo(2);
    append(log, batch(1, 300, 99));
    assertThat(Fixture.readAll(log, 0, 1 << 20)).hasSize(14);
    log.truncateFullyAndStartAt(1000);
    assertThat(log.logStartOffset()).isEqualTo(1000);
    append(log, batch(1, 300, 99));
    assertThat(log.logEndOffset()).isEqualTo(1001);
    directory.close();
    directory = Fixture.open(path);
    PartitionLog reopened = log(CONFIG);
    assertThat(reopened.damage().cases()).containsExactly(RecoveryCase.CLEAN);
    assertThat(reopened.logStartOffset()).isEqualTo(1000);
    assertThat(reopened.logEndOffset()).isEqualTo(1001);
  }

  @Test
  void flushesByTheModeOfTheTopic() throws IOException, InterruptedException {
    PartitionLog fsync = log(CONFIG);
    var flushed = new java.util.concurrent.Semaphore(0);
    fsync.setListener(_ -> flushed.release());
    append(fsync, batch(1, 10, 1));
    flushed.acquire();
    assertThat(fsync.flushedOffset()).isEqualTo(1);
    fsync.updateConfig(
        ConfigBuilder.from(CONFIG).durability(Durability.REPLICATED).flushMessages(3).build());
    append(fsync, batch(2, 10, 1));
    assertThat(fsync.flushedOffset()).isEqualTo(1);
    append(fsync, batch(1, 10, 1));
    flushed.acquire();
    assertThat(fsync.flushedOffset()).isEqualTo(4);
  }

  @Test
  void reopensAfterACleanClose() throws IOException {
    LogConfig config = ConfigBuilder.from(CONFIG).segmentBytes(1000).indexIntervalBytes(10).build();
    PartitionLog log = log(config);
    for (int i = 0; i < 11; i++) {
      log.append(batch(1, 300, i), i / 5, AppendOrigin.CLIENT);
    }
    log.advanceLogStartOffset(3);
    directory.close();
    for (int round = 0; round < 3; round++) {
      directory = Fixture.open(path);
      PartitionLog reopened = log(config);
      assertThat(reopened.damage().cases()).containsExactly(RecoveryCase.CLEAN);
      assertThat(reopened.logStartOffset()).isEqualTo(3);
      assertThat(reopened.logEndOffset()).isEqualTo(11 + round);
      assertThat(reopened.flushedOffset()).isEqualTo(11 + round);
      assertThat(reopened.endOffsetForEpoch(1)).isEqualTo(new EpochEndOffset(1, 10));
      assertThat(Fixture.readAll(reopened, 3, 1 << 20)).hasSize(8 + round);
      assertThat(reopened.offsetForTimestamp(7, 100).orThrow())
          .map(TimestampAndOffset::offset)
          .contains(7L);
      append(reopened, batch(1, 300, 100 + round));
      directory.close();
    }
  }

  @Test
  void deletesLogsAndSetsStraysAside() throws IOException {
    PartitionLog log = log(CONFIG);
    append(log, batch(1, 10, 1));
    directory.deleteLog(Fixture.PARTITION);
    assertThat(directory.log(Fixture.PARTITION)).isEmpty();
    assertThatThrownBy(() -> append(log, batch(1, 10, 1))).isInstanceOf(IOException.class);
    PartitionLog again = log(CONFIG);
    assertThat(again.logEndOffset()).isZero();
    append(again, batch(1, 10, 1));
    directory.close();
    directory = Fixture.open(path);
    directory.setAsideStrays(partition -> false);
    assertThat(path.toFile().list()).anyMatch(name -> name.matches("orders-3\\..*-stray"));
    assertThat(log(CONFIG).logEndOffset()).as("the stray comes back with its topic").isOne();
    assertThat(directory.nodeId()).isEqualTo(7);
    assertThat(directory.clusterId()).isEqualTo("cluster");
  }

  @Test
  void setsAsideADirectoryOfAnotherTopicId() throws IOException {
    append(log(CONFIG), batch(1, 10, 1));
    directory.close();
    directory = Fixture.open(path);
    PartitionLog other =
        directory.openLog(Fixture.PARTITION, new io.millrace.protocol.Uuid(1, 2), CONFIG);
    assertThat(other.logEndOffset()).isZero();
    assertThat(path.toFile().list()).anyMatch(name -> name.endsWith("-stray"));
  }

  @Test
  void tellsTheOperatorWhatIsWrongWithADirectory() throws IOException {
    assertThatThrownBy(() -> Fixture.open(path))
        .isInstanceOf(LogDirectoryException.class)
        .hasMessageContaining("in use by another process");
    directory.close();
    assertThatThrownBy(
            () ->
                LogDirectory.open(
                    Fixture.host(), path, LogDirectoryOptions.of(8, Optional.empty())))
        .isInstanceOf(LogDirectoryException.class)
        .hasMessageContaining("belongs to node 7, and this is node 8");
    assertThatThrownBy(
            () ->
                LogDirectory.open(
                    Fixture.host(), path, LogDirectoryOptions.of(7, Optional.of("other"))))
        .isInstanceOf(LogDirectoryException.class)
        .hasMessageContaining("belongs to cluster cluster");
    java.nio.file.Files.writeString(path.resolve("meta.properties"), "version=1\nnode.id=7\n");
    assertThatThrownBy(() -> Fixture.open(path))
        .isInstanceOf(LogDirectoryException.class)
        .hasMessageContaining("cluster.id is missing");
    java.nio.file.Files.delete(path.resolve("meta.properties"));
    java.nio.file.Files.createDirectories(path.resolve("orders-0"));
    assertThatThrownBy(() -> Fixture.open(path))
        .isInstanceOf(LogDirectoryException.class)
        .hasMessageContaining("holds partitions such as orders-0 but no meta.properties");
  }

  /// Readers get the batches before and after the damaged one.
  @Test
  void aBatchThatIsDamagedWhileTheLogIsOpenIsNotServed(@TempDir Path path) throws IOException {
    try (LogDirectory directory = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(directory, Fixture.CONFIG);
      for (int i = 0; i < 3; i++) {
        append(log, batch(1, 300, i));
      }
    }
    // Reopened, because recently written data would be served unchecked.
    try (LogDirectory directory = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(directory, Fixture.CONFIG);
      int size = (int) log.sizeInBytes() / 3;
      try (var file = new java.io.RandomAccessFile(Fixture.logFile(path, 0).toFile(), "rw")) {
        file.seek(2L * size - 10);
        file.write(99);
      }
      assertThat(Fixture.read(log, 0, 1 << 20, 3)).hasSize(1);
      assertThatThrownBy(() -> log.read(1, 1 << 20, 3, true))
          .isInstanceOf(DamagedBatchException.class);
      assertThat(Fixture.read(log, 2, 1 << 20, 3)).hasSize(1);
    }
  }

  /// A batch header locates the next batch, and the checksum covers only part of it. No flipped bit
  /// may make readers skip existing records.
  @Test
  @Tag("slow")
  void aDamagedHeaderDoesNotHideWhatComesAfterIt(@TempDir Path path) throws IOException {
    int batches = 6;
    Path original = path.resolve("original");
    try (LogDirectory directory = Fixture.open(original)) {
      PartitionLog log = Fixture.openLog(directory, Fixture.CONFIG);
      for (int i = 0; i < batches; i++) {
        append(log, batch(1, 30, i));
      }
      log.reshaping().roll(1);
      append(log, batch(1, 30, batches));
    }
    for (int bit = 0; bit < RecordBatches.HEADER_SIZE * 8; bit += STEP) {
      Path copy = path.resolve("bit-" + bit);
      Fixture.copy(original, copy);
      flip(Fixture.logFile(copy, 0), 2, batches, bit);
      try (LogDirectory directory = Fixture.open(copy)) {
        PartitionLog log = Fixture.openLog(directory, Fixture.CONFIG);
        for (long offset = 0; offset <= batches; offset++) {
          assertThat(firstRead(log, offset)).as("bit %d", bit).isIn(offset, -1L);
        }
        assertThat(endAfterCut(log, batches - 1)).as("bit %d", bit).isIn(batches - 1L, -1L);
      }
    }
  }

  /// Flips a bit of a batch in a file of equally large ones.
  private static void flip(Path path, int batch, int batches, int bit) throws IOException {
    try (var file = new java.io.RandomAccessFile(path.toFile(), "rw")) {
      long position = batch * file.length() / batches + bit / 8;
      file.seek(position);
      int old = file.read();
      file.seek(position);
      file.write(old ^ (1 << (bit % 8)));
    }
  }

  /// The log end offset after truncating at an offset; -1 if damage is reported.
  private static long endAfterCut(PartitionLog log, long offset) {
    try {
      log.truncateTo(offset);
      return log.logEndOffset();
    } catch (IOException e) {
      return -1;
    }
  }

  /// The offset of the first record that is read; -1 if damage is reported.
  private static long firstRead(PartitionLog log, long offset) {
    try {
      return Fixture.read(log, offset, 1 << 20, Long.MAX_VALUE).getFirst().baseOffset();
    } catch (IOException e) {
      return -1;
    }
  }

  @Test
  void aGapOfBillionsBetweenSegmentsHidesNoRecordAfterARestart() throws IOException {
    PartitionLog log = log(CONFIG);
    for (long offset : List.of(0L, 1_000_000_000L, 4_500_000_000L)) {
      log.append(Fixture.batch(1, 10, 1).putLong(0, offset), 0, AppendOrigin.REPLICATION);
    }
    directory.close();
    directory = Fixture.open(path);

    assertThat(Fixture.readAll(log(CONFIG), 500_000_000L, 1000))
        .map(Fixture.Stored::baseOffset)
        .containsExactly(1_000_000_000L, 4_500_000_000L);
  }

  @Test
  void replicatedBatchesMayBeBillionsOfOffsetsApart(@TempDir Path other) throws IOException {
    List<Long> offsets = List.of(0L, 1_000_000_000L, 2_000_000_000L, 3_000_000_000L);
    ByteBuffer batches = ByteBuffer.allocate(1000);
    offsets.forEach(offset -> batches.put(Fixture.batch(1, 10, 1).putLong(0, offset)));
    try (LogDirectory restored = Fixture.open(other)) {
      PartitionLog wide = Fixture.openLog(restored, Fixture.CONFIG);
      wide.append(batches.flip(), 0, AppendOrigin.REPLICATION);
      assertThat(Fixture.readAll(wide, 0, 1000)).map(Fixture.Stored::baseOffset).isEqualTo(offsets);
    }
  }
}
