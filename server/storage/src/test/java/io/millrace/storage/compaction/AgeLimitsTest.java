package io.millrace.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Disk;
import io.millrace.protocol.record.BatchCursor;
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
import io.millrace.storage.file.OpenFiles;
import io.millrace.storage.flush.Journal;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.ProducerBudget;
import io.millrace.storage.segment.SegmentBudget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The age limits of compacted logs, with the background tasks running in simulated time.
class AgeLimitsTest {
  private static final Path PATH = Path.of("/data");
  private static final long NONE = Long.MAX_VALUE;
  private static final LogConfig COMPACT =
      ConfigBuilder.from(Fixture.CONFIG).cleanupPolicy(false, true).build();

  private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("node");
  private LogDirectoryOptions options = Fixture.OPTIONS;
  private @Nullable PartitionLog log;
  private LongSupplier compactedBytes = () -> 0;

  @AfterEach
  void close() {
    simulation.close();
  }

  @Test
  void retentionTakesEffectOnABusyLog() {
    options = options.withRetentionCheckInterval(Duration.ofSeconds(1));
    start(retention(60_000, 10_000));
    put("once", "personal");
    stayBusy(55);
    assertThat(contents()).containsKey("once");
    stayBusy(20);
    assertThat(contents()).doesNotContainKey("once").containsKey("busy");
    assertThat(log().view().segments().count()).as("segments are still joined").isLessThan(12);
  }

  @Test
  void retentionTakesEffectOnANodeThatRestartsMoreOftenThanItIsChecked() {
    options = options.withRetentionCheckInterval(Duration.ofMinutes(5));
    LogConfig config =
        ConfigBuilder.from(retention(60_000, 10_000)).cleanupPolicy(true, false).build();
    start(config);
    put("once", "personal");
    pass(80);
    assertThat(contents()).containsKey("once");
    restart(config);
    pass(35);
    assertThat(contents()).doesNotContainKey("once");
  }

  /// An earlier version merged segments of any age, and so does a topic without `retention.ms`.
  @Test
  void retentionTakesEffectInASegmentThatWasJoinedBefore() {
    start(COMPACT);
    put("once", "personal");
    stayBusy(80);
    put("later", "young");
    stayBusy(10);
    assertThat(log().view().segments().count()).isLessThan(4);
    restart(retention(60_000, 10_000));
    pass(5);
    assertThat(contents()).doesNotContainKey("once").containsKeys("later", "busy");
  }

  /// A copy that has the value must get its successor, or be made again.
  @ParameterizedTest
  @NullSource
  @ValueSource(strings = "new address")
  void aRecordPastTheRetentionWaitsForCopiesAndCountsAsPurged(@Nullable String value)
      throws IOException {
    start(retention(600_000, 1_000));
    log().reshaping().holds().put("copy", () -> 1);
    put("ann", "address");
    put("ann", value, -3_000_000);
    put("bob", "address");
    stayBusy(40);
    pass(20);
    assertThat(contents()).containsKey("ann");
    assertIdle();

    log().reshaping().holds().remove("copy");
    stayBusy(40);

    assertThat(contents()).containsOnlyKeys("bob", "busy");
    assertThat(log().reshaping().purged().get()).isEqualTo(2);
  }

  @Test
  void aQuietLogIsCompactedAfterTheMaximumLag() {
    start(lags(0, 30_000, NONE));
    put("large", "x".repeat(50_000));
    pass(35);
    put("ann", "old address");
    put("ann", null);
    pass(33);
    assertThat(values()).doesNotContain("old address");
  }

  @Test
  void theMaximumLagHoldsBesideAMinimumLag() {
    start(lags(20_000, 30_000, NONE));
    put("ann", "old address");
    put("ann", null);
    for (int second = 1; second <= 35; second++) {
      pass(1);
      put("other", "x");
      assertThat(second >= 20 || values().contains("old address")).isTrue();
    }
    assertThat(values()).doesNotContain("old address");
  }

  @Test
  void aTimestampInTheFutureDoesNotPutOffTheMaximumLag() {
    start(lags(0, 30_000, NONE));
    put("large", "x".repeat(50_000));
    pass(35);
    put("ann", "old address", 3_000_000);
    put("ann", null, 3_000_000);
    pass(33);
    assertThat(values()).doesNotContain("old address");
  }

  @Test
  void crashesDoNotMakeASegmentYoung() {
    LogConfig config = lags(0, 30_000, NONE);
    start(config);
    put("ann", "old address");
    put("ann", null);
    for (int i = 0; i < 3; i++) {
      pass(10);
      restart(config);
    }
    pass(4);
    assertThat(values()).doesNotContain("old address");
  }

  @Test
  void aQuietSegmentEndsAfterSegmentMsAlthoughTheNodeCrashes() {
    options = options.withRetentionCheckInterval(Duration.ofSeconds(1));
    LogConfig config = retention(5_000_000, 30_000);
    start(config);
    put("ann", "address");
    for (int i = 0; i < 3; i++) {
      assertThat(log().view().segments().count()).isEqualTo(1);
      pass(10);
      restart(config);
    }
    pass(3);
    assertThat(log().view().segments().count()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTombstoneGoesOnTimeWithoutNewRecords(boolean withRestart) {
    LogConfig config = lags(0, 5_000, 30_000);
    start(config);
    put("ann", null);
    put("bob", "address");
    pass(25);
    assertThat(contents()).containsKey("ann");
    if (withRestart) {
      restart(config);
    }
    pass(15);
    assertThat(contents()).containsOnlyKeys("bob");
    assertIdle();
  }

  @Test
  void theLastRecordStaysUntilAnotherFollows() {
    start(lags(0, 5_000, 1_000));
    put("ann", "address");
    put("ann", null);
    pass(20);
    assertThat(values()).containsExactly(CompactionTest.TOMBSTONE);
    assertIdle();
    put("bob", "address");
    pass(3);
    assertThat(contents()).containsOnlyKeys("bob");
  }

  private void assertIdle() {
    long operations = compactedBytes.getAsLong();
    pass(20);
    assertThat(compactedBytes.getAsLong())
        .as("nothing is compacted over and over")
        .isEqualTo(operations);
  }

  private static LogConfig retention(long retentionMs, long segmentMs) {
    return ConfigBuilder.from(COMPACT)
        .cleanupPolicy(true, true)
        .retentionMs(retentionMs)
        .segmentMs(segmentMs)
        .build();
  }

  private static LogConfig lags(long minMs, long maxMs, long deleteRetentionMs) {
    return ConfigBuilder.from(COMPACT)
        .compaction(new LogConfig.Compaction(0.5, minMs, maxMs, deleteRetentionMs))
        .build();
  }

  private void start(LogConfig config) {
    simulation.run(
        host,
        "start",
        () -> {
          LogDirectory directory = LogDirectory.open(host, PATH, options);
          log = Fixture.openLog(directory, config);
          compactedBytes = () -> directory.work().compactedBytes();
          directory.compactWith(new CompactionOptions(true, Duration.ofSeconds(1), 1 << 16, 1e9));
        });
  }

  private void restart(LogConfig config) {
    host.kill();
    host.restart();
    start(config);
  }

  private PartitionLog log() {
    return Objects.requireNonNull(log);
  }

  private void pass(int seconds) {
    simulation.runFor(Duration.ofSeconds(seconds));
  }

  private void stayBusy(int seconds) {
    for (int i = 0; i < seconds; i++) {
      put("busy", "x".repeat(70_000));
      put("busy", "x");
      pass(1);
    }
  }

  private void put(String key, @Nullable String value) {
    put(key, value, 0);
  }

  private void put(String key, @Nullable String value, long aheadMs) {
    byte[] bytes = value == null ? null : value.getBytes(StandardCharsets.UTF_8);
    simulation.run(
        host,
        "put",
        () -> {
          long timestamp = host.clock().wallMs() + aheadMs;
          Fixture.append(
              log(),
              new RecordBatchBuilder()
                  .append(timestamp, key.getBytes(StandardCharsets.UTF_8), bytes)
                  .build());
          log().flush();
        });
  }

  private Map<String, String> contents() {
    Map<String, String> found = new HashMap<>();
    simulation.run(
        host, "read", () -> found.putAll(CompactionTest.committed(log(), log().logStartOffset())));
    return found;
  }

  /// The values of all records, replaced ones too.
  private List<String> values() {
    List<String> found = new ArrayList<>();
    simulation.run(
        host,
        "read",
        () -> {
          for (Fixture.Stored stored : Fixture.readAll(log(), log().logStartOffset(), 1 << 20)) {
            BatchCursor batch = RecordBatches.over(stored.bytes());
            batch.next();
            try (RecordCursor records = batch.records(DecompressionLimit.UNLIMITED)) {
              while (records.next()) {
                ByteBuffer value = records.value();
                found.add(
                    value == null
                        ? CompactionTest.TOMBSTONE
                        : StandardCharsets.UTF_8.decode(value).toString());
              }
            }
          }
        });
    return found;
  }

  @Test
  void theJournalOfAQuietNodeIsErasedAndItsRecordsStayDurable() {
    options = Fixture.withJournal();
    start(COMPACT);
    put("first", "forced with its segment");
    simulation.run(
        host,
        "append",
        () ->
            Fixture.append(
                log(),
                new RecordBatchBuilder()
                    .append(
                        host.clock().wallMs(),
                        new byte[] {'k'},
                        "personal".getBytes(StandardCharsets.UTF_8))
                    .build()));
    pass(1);
    assertThat(journal()).contains("personal");
    pass(125);
    assertThat(journal()).doesNotContain("personal");

    host.crash();
    host.restart();
    start(COMPACT);
    assertThat(contents()).containsEntry("k", "personal");
  }

  private String journal() {
    StringBuilder text = new StringBuilder();
    simulation.run(
        host,
        "read journal",
        () -> {
          for (int i = 0; i < Journal.FILES; i++) {
            try (Disk.File file = host.disk().openReadOnly(PATH.resolve(Journal.FILE + i))) {
              ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
              while (bytes.hasRemaining()) {
                file.read(bytes, bytes.position());
              }
              text.append(new String(bytes.array(), StandardCharsets.ISO_8859_1));
            }
          }
        });
    return text.toString();
  }

  @Test
  void pastTheirBoundSegmentsGrowInsteadOfMultiplying() {
    options =
        options
            .withRetentionCheckInterval(Duration.ofSeconds(10))
            .withBudgets(
                new ProducerBudget(1 << 20),
                new SegmentBudget(10 * SegmentBudget.SEGMENT_BYTES),
                new OpenFiles(() -> 100));
    start(ConfigBuilder.from(retention(600_000, 1)).cleanupPolicy(true, false).build());
    for (int i = 0; i < 100; i++) {
      put("key " + i, "value");
      pass(1);
    }
    assertThat(log().view().segments().count()).isEqualTo(11);
    assertThat(contents()).hasSize(100);

    pass(1000);
    assertThat(contents()).as("retention goes on").isEmpty();
  }
}
