package io.millrace.storage.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.DiskFullException;
import io.millrace.host.Tasks;
import io.millrace.protocol.TopicPartition;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.FaultyDisk;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.directory.LogOpenings;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.AppendResult;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.AppendOrigin;
import io.millrace.storage.recovery.RecoveryCase;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Producers cannot use the disk reserve, but all other writes can.
final class DiskReserveTest {
  private static final Path PATH = Path.of("/data");
  private static final long CAPACITY = 20_000_000;
  private static final long RESERVE = 4_000_000;
  private static final int BATCH_BYTES = 50_000;
  private static final TopicPartition KEPT = new TopicPartition("kept", 0);
  private static final TopicPartition YIELDING = new TopicPartition("yielding", 0);

  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG).segmentBytes(1_000_000).fileDeleteDelayMs(60_000).build();

  private final Simulation simulation = new Simulation(3);
  private final SimulatedHost host = simulation.host("node");
  private final FaultyDisk disk = new FaultyDisk(host.disk());

  @AfterEach
  void close() {
    simulation.close();
  }

  private void run(Tasks.Body body) {
    simulation.run(host, "test", body);
  }

  private LogDirectory open() throws IOException {
    host.disk().setCapacity(CAPACITY);
    return LogDirectory.open(
        Fixture.withDisk(host, disk), PATH, Fixture.OPTIONS.withReserveBytes(Optional.of(RESERVE)));
  }

  private long free() throws IOException {
    return host.disk().space(PATH).usableBytes();
  }

  private PartitionLog log(LogDirectory directory, TopicPartition name, boolean isEarly)
      throws IOException {
    return directory.openLog(
        name, Fixture.TOPIC_ID, ConfigBuilder.from(CONFIG).retentionEarly(isEarly).build());
  }

  private AppendResult produce(PartitionLog log) throws IOException {
    return log.append(Fixture.batch(1, BATCH_BYTES, host.clock().wallMs()), 0, AppendOrigin.CLIENT);
  }

  private LogDirectoryFullException fill(PartitionLog log) throws IOException {
    while (true) {
      try {
        produce(log);
      } catch (LogDirectoryFullException e) {
        return e;
      }
    }
  }

  @Test
  void theReserveIsASmallPartOfTheDisk() {
    long megabyte = 1L << 20;
    assertThat(DiskReserve.bytes(Optional.of(7L), 100)).isEqualTo(7);
    assertThat(DiskReserve.bytes(Optional.empty(), 100 * megabyte)).isEqualTo(10 * megabyte);
    assertThat(DiskReserve.bytes(Optional.empty(), 1_000 * megabyte)).isEqualTo(32 * megabyte);
    assertThat(DiskReserve.bytes(Optional.empty(), 10_000 * megabyte)).isEqualTo(200 * megabyte);
    assertThat(DiskReserve.bytes(Optional.empty(), 5_000_000 * megabyte))
        .isEqualTo(1_024 * megabyte);
  }

  @Test
  void movesStopBeforeAnythingIsDeletedOrRefused() {
    run(
        () -> {
          LogDirectory directory = open();
          PartitionLog log = log(directory, KEPT, false);
          while (admitsMove(log, BATCH_BYTES)) {
            produce(log);
          }
          assertThat(free()).isBetween(RESERVE * 8 / 5, RESERVE * 7 / 4);
          DiskReserve reserve = log.home().reserve();
          assertThat(reserve.missingBytes()).isNegative();
          assertThat(reserve.state()).isEqualTo(DirectoryState.HEALTHY);
          assertThatThrownBy(() -> reserve.admit(DiskReserve.Use.MOVED))
              .hasMessageStartingWith("Moves to /data wait");
          assertThat(reserve.whyMovesWait()).get().asString().startsWith("Moves to /data wait");
          produce(log);

          host.disk().setCapacity(2 * CAPACITY);
          host.clock().sleep(Duration.ofSeconds(32));
          assertThat(admitsMove(log, BATCH_BYTES)).isTrue();
          assertThat(reserve.whyMovesWait()).isEmpty();
          directory.close();
        });
  }

  private static boolean admitsMove(PartitionLog log, int bytes) {
    Optional<WrittenBytes.Claim> claim = log.home().reserve().claimForMove(bytes);
    claim.ifPresent(WrittenBytes.Claim::close);
    return claim.isPresent();
  }

  @Test
  void largeBatchesWaitIfTheyWouldCauseAPurgeTogether() {
    run(
        () -> {
          LogDirectory directory = open();
          PartitionLog log = log(directory, KEPT, false);
          while (free() > 5 * RESERVE / 2) {
            produce(log);
          }
          int large = 3_000_000;
          DiskReserve reserve = log.home().reserve();
          try (var _ = reserve.claimForMove(large).orElseThrow()) {
            assertThat(admitsMove(log, large)).isFalse();
            assertThat(reserve.whyMovesWait()).get().asString().contains("need 2 MB at once");
            assertThat(admitsMove(log, BATCH_BYTES)).isTrue();
          }
          assertThat(admitsMove(log, large)).isTrue();
          directory.close();
        });
  }

  @Test
  void newLogsStopAtTheLimitOfTheirUse() {
    run(
        () -> {
          LogDirectory directory = open();
          TopicPartition moved = new TopicPartition("moved", 0);
          TopicPartition offsets = new TopicPartition("__consumer_offsets", 0);
          fillHalf(log(directory, KEPT, false));

          leave(3 * RESERVE / 2);
          assertThatThrownBy(
                  () ->
                      LogOpenings.open(
                          directory, moved, Fixture.TOPIC_ID, CONFIG, DiskReserve.Use.MOVED))
              .hasMessageStartingWith("Moves to /data wait");
          log(directory, YIELDING, false);

          leave(RESERVE / 4);
          assertThatThrownBy(() -> log(directory, moved, false))
              .isInstanceOf(LogDirectoryFullException.class);
          assertThat(host.disk().exists(PATH.resolve("moved-0"))).isFalse();
          LogOpenings.open(directory, offsets, Fixture.TOPIC_ID, CONFIG, DiskReserve.Use.ESSENTIAL);
          directory.close();

          LogDirectory restarted =
              LogDirectory.open(host, PATH, Fixture.OPTIONS.withReserveBytes(Optional.of(RESERVE)));
          assertThat(log(restarted, KEPT, false).isOffline()).isFalse();
          restarted.close();
        });
  }

  private void fillHalf(PartitionLog log) throws IOException {
    while (free() > CAPACITY / 2) {
      produce(log);
    }
  }

  private void leave(long freeBytes) throws InterruptedException {
    host.disk().setCapacity(host.disk().usedBytes() + freeBytes);
    host.clock().sleep(Duration.ofMillis(2_200));
  }

  @Test
  void newLogsMakeACheckDueAlthoughTheyAreEmpty() {
    run(
        () -> {
          LogDirectory directory = open();
          fillHalf(log(directory, KEPT, false));
          leave(RESERVE / 2 + 100_000);
          host.disk().setCapacity(host.disk().usedBytes() + RESERVE / 4);
          long before = host.clock().nanos();
          assertThatThrownBy(
                  () -> {
                    for (int i = 0; i < 40; i++) {
                      log(directory, new TopicPartition("many", i), false);
                    }
                  })
              .isInstanceOf(LogDirectoryFullException.class);
          assertThat(Duration.ofNanos(host.clock().nanos() - before))
              .as("before the next review")
              .isLessThan(Duration.ofMillis(500));
          directory.close();
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4 << 20})
  void directoriesOnOneDiskStopMovesTogether(int journalBytes) {
    run(
        () -> {
          host.disk().setCapacity(200_000_000);
          long reserveBytes = 32_000_000;
          LogDirectoryOptions options =
              Fixture.OPTIONS
                  .withReserveBytes(Optional.of(reserveBytes))
                  .withJournalBytes(journalBytes)
                  .withBudgets();
          List<LogDirectory> directories = new ArrayList<>();
          List<PartitionLog> moving = new ArrayList<>();
          for (int i = 0; i < 8; i++) {
            directories.add(LogDirectory.open(host, PATH.resolve("d" + i), options));
            moving.add(log(directories.getLast(), KEPT, false));
          }
          while (!moving.isEmpty()) {
            for (PartitionLog log : List.copyOf(moving)) {
              if (admitsMove(log, BATCH_BYTES)) {
                produce(log);
                log.flush();
              } else {
                moving.remove(log);
              }
            }
          }
          assertThat(free()).isBetween(reserveBytes * 8 / 5, reserveBytes * 7 / 4);
          for (LogDirectory each : directories) {
            each.close();
          }
        });
  }

  @Test
  void producersAreRefusedInTimeAndTheRestGoesOn() {
    run(
        () -> {
          LogDirectory directory = open();
          PartitionLog log = log(directory, KEPT, false);
          // No time passes, so only the byte count can trigger a check.
          LogDirectoryFullException refusal = fill(log);
          assertThat(free()).isBetween(RESERVE - RESERVE / 16 - 2 * BATCH_BYTES, RESERVE);
          assertThat(refusal)
              .hasMessageStartingWith("/data has 3 MB left, and keeps 3 MB in reserve")
              .hasMessageContaining("disk.reserve.bytes")
              .hasMessageContaining("delete topics or records");
          assertThat(directory.isFailed()).isFalse();
          assertThat(Fixture.readAll(log, 0, 1_000_000)).hasSize((int) log.logEndOffset());

          assertThat(log.admitsCopies(false)).isTrue();
          while (log.admitsCopies(false)) {
            log.append(Fixture.batch(1, BATCH_BYTES, 1), 0, AppendOrigin.COORDINATOR);
          }
          assertThat(free()).isBetween(RESERVE / 2 - RESERVE / 8, RESERVE / 2);
          log.append(Fixture.batch(1, BATCH_BYTES, 1), 0, AppendOrigin.COORDINATOR);
          Fixture.end(log, 5, 0, true);
          while (log.admitsCopies(true)) {
            log.append(Fixture.batch(1, BATCH_BYTES, 1), 0, AppendOrigin.COORDINATOR);
          }
          assertThatThrownBy(() -> Fixture.end(log, 6, 0, true))
              .isInstanceOf(LogDirectoryFullException.class);
          assertThat(free()).isGreaterThan(RESERVE / 16);
          directory.checkpoint();

          host.disk().setCapacity(2 * CAPACITY);
          host.clock().sleep(Duration.ofSeconds(3));
          produce(log);
          directory.close();
        });
  }

  @Test
  void deletingMakesRoomWithoutDelay() {
    run(
        () -> {
          LogDirectory directory = open();
          PartitionLog log = log(directory, KEPT, false);
          PartitionLog other = log(directory, new TopicPartition("other", 0), false);
          produce(other);
          fill(log);
          directory.deleteLog(KEPT);
          host.clock().sleep(Duration.ofSeconds(4));
          produce(other);
          assertThat(free()).isGreaterThan(CAPACITY / 2);
          directory.close();
        });
  }

  @Test
  void oldSegmentsGoEarlyWhereTheTopicAllowsIt() {
    run(
        () -> {
          LogDirectory directory = open();
          PartitionLog kept = log(directory, KEPT, false);
          PartitionLog yielding = log(directory, YIELDING, true);
          yielding.setHighWatermark(() -> 100);
          for (int i = 0; i < 60; i++) {
            produce(kept);
            produce(yielding);
          }
          fill(kept);
          long end = kept.logEndOffset();
          host.clock().sleep(Duration.ofSeconds(4));
          assertThat(free()).isGreaterThan(RESERVE * 3 / 2);
          assertThat(kept.logStartOffset()).isZero();
          assertThat(yielding.logStartOffset()).isBetween(1L, 60L);
          assertThat(produce(kept).baseOffset()).isEqualTo(end);

          // Uncommitted records stay, and so does the active segment.
          long committed = yielding.logStartOffset() + 25;
          yielding.setHighWatermark(() -> committed);
          for (int i = 0; i < 10; i++) {
            fill(kept);
            host.clock().sleep(Duration.ofSeconds(4));
          }
          assertThat(yielding.logStartOffset()).isBetween(committed - 25, committed);
          assertThat(kept.logStartOffset()).isZero();
          directory.close();
        });
  }

  /// Recovery does not treat a segment that was deleted to free space as lost.
  @Test
  void whatWentEarlyIsNotMissedAfterAKill() {
    run(
        () -> {
          LogDirectory directory = open();
          PartitionLog log = openYielding(directory);
          log.setHighWatermark(() -> log.logEndOffset());
          host.clock().sleep(Duration.ofSeconds(2)); // the first tick writes a checkpoint
          for (int i = 0; i < 60; i++) {
            produce(log);
          }
          log.flush();
          directory.checkpoint();
          fill(log);
          host.clock().sleep(Duration.ofSeconds(4));
          assertThat(log.logStartOffset()).isPositive();
        });
    host.kill();
    host.restart();
    run(
        () -> {
          LogDirectory directory = open();
          assertThat(openYielding(directory).damage().cases()).noneMatch(RecoveryCase::isDamage);
          directory.close();
        });
  }

  /// Its deleted files are kept for longer than a checkpoint takes.
  private static PartitionLog openYielding(LogDirectory directory) throws IOException {
    return directory.openLog(
        YIELDING,
        Fixture.TOPIC_ID,
        ConfigBuilder.from(CONFIG).retentionEarly(true).fileDeleteDelayMs(60_000).build());
  }

  @Test
  void aDirectoryIsClosedAndOpenedOnAFullDisk() {
    run(
        () -> {
          LogDirectory directory = open();
          produce(log(directory, KEPT, false));
          directory.close();
          for (int i = 1; i <= 3; i++) {
            disk.isFull = true;
            LogDirectory next = open();
            PartitionLog log = log(next, KEPT, false);
            assertThat(log.damage().cases()).noneMatch(RecoveryCase::isDamage);
            assertThat(Fixture.readAll(log, 0, 1_000_000)).hasSize(i);
            assertThatThrownBy(() -> produce(log)).isInstanceOf(LogDirectoryFullException.class);
            disk.isFull = false;
            host.clock().sleep(Duration.ofSeconds(2));
            produce(log);
            log.flush();
            disk.isFull = i != 2;
            next.close();
          }
        });
  }

  @Test
  void aQuotaThatIsUsedUpIsNoFailure() {
    run(
        () -> {
          LogDirectory directory = open();
          PartitionLog log = log(directory, KEPT, false);
          produce(log);
          log.flush();
          disk.isFull = true;
          assertThatThrownBy(() -> produce(log))
              .isInstanceOf(LogDirectoryFullException.class)
              .hasMessageContaining("a quota or the number of files");
          assertThatThrownBy(directory::checkpoint).isInstanceOf(DiskFullException.class);
          host.clock().sleep(Duration.ofSeconds(10));
          assertThatThrownBy(() -> produce(log)).isInstanceOf(LogDirectoryFullException.class);
          assertThat(directory.isFailed()).isFalse();
          assertThat(log.logEndOffset()).isEqualTo(1);
          assertThat(disk.size(log.path().resolve("00000000000000000000.log")))
              .isEqualTo(log.sizeInBytes());
          disk.isFull = false;
          host.clock().sleep(Duration.ofSeconds(2));
          assertThat(produce(log).baseOffset()).isEqualTo(1);
          directory.close();
        });
  }
}
