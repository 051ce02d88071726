package io.millrace.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.DiskFullException;
import io.millrace.protocol.TopicPartition;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.FaultyDisk;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.recovery.RecoveryCase;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// The disk fills up or fails while acknowledged records are only in memory and in the journal.
final class WriteBehindTest {
  private static final Path PATH = Path.of("/data");
  private static final TopicPartition PARTITION = new TopicPartition("topic", 0);
  private static final Path SEGMENT =
      PATH.resolve(PARTITION.toString()).resolve(LogNames.file(0, LogNames.LOG));
  private static final LogDirectoryOptions OPTIONS = Fixture.OPTIONS.withJournalBytes(16 << 20);
  private static final int RECORDS = 20;
  private static final long BATCH_BYTES = Fixture.batch(1, 100, 0).remaining();

  private interface Scenario {
    void run(SimulatedHost host, FaultyDisk disk, LogDirectory directory, PartitionLog log)
        throws IOException, InterruptedException;
  }

  @Test
  void recordsReachTheirSegmentWithoutFurtherAppends() {
    survivesPowerLoss(
        (host, _, _, _) -> {
          host.clock().sleep(Duration.ofSeconds(2));
          assertThat(host.disk().size(SEGMENT)).isEqualTo(RECORDS * BATCH_BYTES);
        });
  }

  @Test
  void aTailIsWrittenOnRequest() {
    survivesPowerLoss(
        (host, _, _, log) -> {
          log.writeTail();
          assertThat(host.disk().size(SEGMENT)).isEqualTo(RECORDS * BATCH_BYTES);
        });
  }

  /// The journal is erased after some minutes, which it must not be now.
  @Test
  void recordsStayReadableWhileTheDiskIsFull() {
    survivesPowerLoss(
        (host, disk, directory, log) -> {
          disk.isFull = true;
          host.clock().sleep(Duration.ofMinutes(5));
          assertThat(directory.isFailed()).isFalse();
          assertThat(Fixture.readAll(log, 0, 10_000)).hasSize(RECORDS);
          assertThatThrownBy(() -> Fixture.append(log, Fixture.batch(1, 100, 0)))
              .isInstanceOf(DiskFullException.class);
        });
  }

  @Test
  void recordsAreWrittenOnceThereIsSpace() {
    survivesPowerLoss(
        (host, disk, _, _) -> {
          disk.isFull = true;
          host.clock().sleep(Duration.ofMinutes(3));
          disk.isFull = false;
          host.clock().sleep(Duration.ofMinutes(5));
          assertThat(host.disk().size(SEGMENT)).isEqualTo(RECORDS * BATCH_BYTES);
        });
  }

  @Test
  void aFailedWriteTakesTheDirectoryOfflineAndKeepsTheJournal() {
    survivesPowerLoss(
        (host, disk, directory, _) -> {
          disk.failsWrite = true;
          host.clock().sleep(Duration.ofSeconds(2));
          disk.failsWrite = false;
          host.clock().sleep(Duration.ofMinutes(5));
          assertThat(directory.isFailed()).isTrue();
        });
  }

  private static void survivesPowerLoss(Scenario scenario) {
    try (Simulation simulation = new Simulation(7)) {
      SimulatedHost host = simulation.host("node");
      FaultyDisk disk = new FaultyDisk(host.disk());
      simulation.run(
          host,
          "write",
          () -> {
            LogDirectory directory = LogDirectory.open(Fixture.withDisk(host, disk), PATH, OPTIONS);
            PartitionLog log = directory.openLog(PARTITION, Fixture.TOPIC_ID, Fixture.CONFIG);
            for (int i = 0; i < RECORDS; i++) {
              Fixture.append(log, Fixture.batch(1, 100, 0));
              while (log.flushedOffset() <= i) {
                host.clock().sleep(Duration.ofMillis(1));
              }
            }
            assertThat(host.disk().size(SEGMENT)).isLessThan(RECORDS * BATCH_BYTES / 2);
            scenario.run(host, disk, directory, log);
          });
      host.crash();
      host.restart();
      simulation.run(host, "check", () -> check(host));
    }
  }

  private static void check(SimulatedHost host) throws IOException {
    try (LogDirectory directory = LogDirectory.open(host, PATH, OPTIONS)) {
      PartitionLog log = directory.openLog(PARTITION, Fixture.TOPIC_ID, Fixture.CONFIG);
      assertThat(log.damage().cases()).noneMatch(RecoveryCase::isDamage);
      assertThat(Fixture.readAll(log, 0, 10_000)).hasSize(RECORDS);
    }
  }
}
