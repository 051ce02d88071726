package io.millrace.storage.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.DiskFullException;
import io.millrace.host.Tasks;
import io.millrace.protocol.TopicPartition;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.checkpoint.StartOffset;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Jobs that write a file in each of many logs.
final class LogFileLimitTest {
  private static final Path PATH = Path.of("/data");
  private static final long RESERVE = 2_000_000;
  private static final int LOGS = 600;

  private final Simulation simulation = new Simulation(3);
  private final SimulatedHost host = simulation.host("node");

  @AfterEach
  void close() {
    simulation.close();
  }

  @Test
  void noJobTakesTheLastSixteenth() {
    run(
        () -> {
          LogDirectory directory = open();
          var disk = log(directory, 0, Fixture.CONFIG).home().host().disk();
          leave(RESERVE);
          assertThatThrownBy(
                  () -> {
                    for (int i = 0; i < LOGS; i++) {
                      SmallFile.replace(disk, PATH.resolve("many-0/" + i), ByteBuffer.allocate(99));
                    }
                  })
              .isInstanceOf(DiskFullException.class);
          assertThat(free()).isBetween(RESERVE / 17, RESERVE / 8);
          directory.close();
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"__cluster_metadata-0", "__cluster_metadata-quorum/group/current"})
  void theMetadataLogMayTakeTheLastSixteenth(String folder) {
    run(
        () -> {
          LogDirectory directory = open();
          var disk = log(directory, 0, Fixture.CONFIG).home().host().disk();
          disk.createDirectories(PATH.resolve(folder));
          leave(RESERVE / 20);
          Path vote = PATH.resolve(folder).resolve("vote");
          SmallFile.replace(disk, vote, ByteBuffer.allocate(99));
          assertThat(disk.exists(vote)).isTrue();
          directory.close();
        });
  }

  @Test
  void rollsByAgeWaitForSpace() {
    run(
        () -> {
          LogDirectory directory = open();
          List<PartitionLog> logs = new ArrayList<>();
          for (int i = 0; i < LOGS; i++) {
            logs.add(
                log(directory, i, ConfigBuilder.from(Fixture.CONFIG).segmentMs(60_000).build()));
            Fixture.append(logs.getLast(), Fixture.ofProducer(7, 0, 0, 2));
          }
          leave(RESERVE);
          host.clock().sleep(Duration.ofSeconds(70));
          assertThat(free()).isBetween(RESERVE / 2, RESERVE * 3 / 4);
          assertThat(logs).anyMatch(log -> log.view().segments().active().baseOffset() == 0);

          leave(RESERVE * 100);
          host.clock().sleep(Duration.ofSeconds(20));
          assertThat(logs).allMatch(log -> log.view().segments().active().baseOffset() == 2);
          directory.close();
        });
  }

  @Test
  void smallRecordsCountWithTheBlocksThatTheyTake() {
    run(
        () -> {
          LogDirectory directory = open();
          List<PartitionLog> logs = new ArrayList<>();
          for (int i = 0; i < LOGS; i++) {
            logs.add(log(directory, i, Fixture.CONFIG));
            Fixture.append(logs.getLast(), Fixture.batch(1, 5, host.clock().wallMs()));
            logs.getLast().reshaping().roll(host.clock().wallMs());
          }
          leave(RESERVE + 50_000);
          assertThatThrownBy(
                  () -> {
                    for (PartitionLog log : logs) {
                      Fixture.append(log, Fixture.batch(1, 5, host.clock().wallMs()));
                    }
                  })
              .isInstanceOf(LogDirectoryFullException.class);
          assertThat(free()).isGreaterThan(RESERVE * 3 / 4);
          directory.close();
        });
  }

  @Test
  void aTrimIsDurableBeforeTheFilesOfItsLogAreWritten() {
    run(
        () -> {
          LogDirectory directory = open();
          PartitionLog log = log(directory, 0, Fixture.CONFIG);
          for (int i = 0; i < 300; i++) {
            Fixture.append(log, Fixture.ofProducer(7, 0, 2 * i, 2));
          }
          leave(RESERVE / 20);
          assertThat(log.advanceLogStartOffset(5)).isEqualTo(5);
          directory.close();
          assertThat(StartOffset.read(host.disk(), PATH.resolve("many-0"))).isZero();

          directory = open();
          log = log(directory, 0, Fixture.CONFIG);
          assertThat(log.view().startOffset()).isEqualTo(5);
          assertThat(Fixture.readAll(log, 6, 1_000)).hasSize(297);
          assertThat(log.view().producerEntries()).isPositive();
          leave(RESERVE * 100);
          host.clock().sleep(Duration.ofMinutes(2));
          assertThat(StartOffset.read(host.disk(), PATH.resolve("many-0"))).isEqualTo(5);
          directory.close();
        });
  }

  @Test
  void anActiveSegmentIsDeletedInTheLastSixteenth() {
    run(
        () -> {
          LogDirectory directory = open();
          PartitionLog log =
              log(directory, 0, ConfigBuilder.from(Fixture.CONFIG).retentionMs(60_000).build());
          for (int i = 0; i < 30; i++) {
            Fixture.append(log, Fixture.batch(1, 50_000, host.clock().wallMs()));
          }
          leave(RESERVE / 40);
          host.clock().sleep(Duration.ofSeconds(70));
          assertThat(log.view().startOffset()).isEqualTo(30);
          assertThat(free()).isGreaterThan(1_500_000);
          directory.close();
        });
  }

  @Test
  void logsWithoutTheirIndexesOpenInTheLastSixteenth() {
    run(
        () -> {
          LogConfig small = ConfigBuilder.from(Fixture.CONFIG).segmentBytes(1_000).build();
          LogDirectory directory = open();
          PartitionLog log = log(directory, 0, small);
          for (int producer = 0; producer < 20; producer++) {
            Fixture.appendInTransaction(log, producer, 0, 0, 1);
            Fixture.end(log, producer, 0, false);
          }
          assertThat(log.view().segments().count()).isGreaterThan(1);
          leave(RESERVE / 20);
          directory.close();
          host.disk().delete(Fixture.file(PATH.resolve("many-0"), 0, LogNames.TRANSACTION_INDEX));

          directory = open();
          assertThat(log(directory, 0, small).localAbortedTransactions(0, 40)).hasSize(20);
          directory.close();
        });
  }

  @Test
  void aStartLeavesTheIndexesOfAbortedTransactionsInMemory() {
    run(
        () -> {
          LogDirectory directory = open();
          for (int i = 0; i < LOGS; i++) {
            PartitionLog log = log(directory, i, Fixture.CONFIG);
            Fixture.appendInTransaction(log, 7, 0, 0, 1);
            Fixture.end(log, 7, 0, false);
          }
          leave(RESERVE);
          for (int start = 0; start < 2; start++) {
            directory.close();
            directory = open();
            for (int i = 0; i < LOGS; i++) {
              assertThat(log(directory, i, Fixture.CONFIG).localAbortedTransactions(0, 2))
                  .hasSize(1);
            }
            assertThat(free()).isGreaterThan(RESERVE / 2);
          }
          directory.close();
        });
  }

  @Test
  void aLogIsTruncatedInTheLastSixteenth() {
    run(
        () -> {
          LogConfig small = ConfigBuilder.from(Fixture.CONFIG).segmentBytes(1_000).build();
          LogDirectory directory = open();
          PartitionLog log = log(directory, 0, small);
          for (int producer = 0; producer < 40; producer++) {
            Fixture.appendInTransaction(log, producer, 0, 0, 1);
            Fixture.end(log, producer, 0, false);
          }
          leave(RESERVE / 40);
          assertThatThrownBy(() -> log.truncateTo(10))
              .isInstanceOf(LogDirectoryFullException.class);
          leave(RESERVE / 17);
          log.truncateTo(10);
          directory.close();

          directory = open();
          assertThat(log(directory, 0, small).localAbortedTransactions(0, 80)).hasSize(5);
          directory.close();
        });
  }

  @Test
  void anExemptionOutlastsAnEarlierOne() {
    run(
        () -> {
          LogDirectory directory = open();
          LogFileLimit limit = log(directory, 0, Fixture.CONFIG).home().reserve().logFiles();
          Path path = PATH.resolve("many-0");
          leave(RESERVE / 20);
          LogFileLimit.Exemption earlier = limit.exempt(path);
          try (LogFileLimit.Exemption _ = limit.exempt(path)) {
            earlier.close();
            assertThat(limit.admits(path, 1)).isTrue();
          }
          assertThat(limit.admits(path, 1)).isFalse();
          directory.close();
        });
  }

  private void run(Tasks.Body body) {
    host.disk().setCapacity(100_000_000);
    simulation.run(
        host,
        "test",
        () -> {
          // The reserve is never larger than the disk.
          SmallFile.replace(host.disk(), Path.of("/ballast"), ByteBuffer.allocate((int) RESERVE));
          body.run();
        });
  }

  private LogDirectory open() throws IOException {
    return LogDirectory.open(
        host,
        PATH,
        Fixture.OPTIONS
            .withReserveBytes(Optional.of(RESERVE))
            .withCheckpointInterval(Duration.ofSeconds(100))
            .withRetentionCheckInterval(Duration.ofSeconds(10)));
  }

  private static PartitionLog log(LogDirectory directory, int index, LogConfig config)
      throws IOException {
    return directory.openLog(new TopicPartition("many", index), Fixture.TOPIC_ID, config);
  }

  private long free() throws IOException {
    return host.disk().space(PATH).usableBytes();
  }

  private void leave(long freeBytes) throws InterruptedException {
    host.disk().setCapacity(host.disk().usedBytes() + freeBytes);
    host.clock().sleep(Duration.ofMillis(2_200));
  }
}
