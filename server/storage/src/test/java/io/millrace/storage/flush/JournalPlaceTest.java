package io.millrace.storage.flush;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Disk;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.recovery.RecoveryCase;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A journal on a disk of its own, and what an operator may do to it after a loss of power.
final class JournalPlaceTest {
  private static final Path DATA = Path.of("/data");
  private static final Path ROOT = Path.of("/fast");
  private static final LogDirectoryOptions APART =
      Fixture.withJournal().withJournalRoot(Optional.of(ROOT));

  @AutoClose private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("node");
  private final Disk disk = host.disk();

  /// Leaves a log with three records, of which two are only in the journal.
  @BeforeEach
  void crash() {
    simulation.run(
        host,
        "append",
        () -> {
          PartitionLog log = Fixture.openLog(LogDirectory.open(host, DATA, APART), Fixture.CONFIG);
          for (int i = 1; i <= 3; i++) {
            Fixture.append(log, Fixture.batch(1, 10, i));
            while (log.flushedOffset() < i) {
              host.clock().sleep(Duration.ofMillis(1));
            }
          }
          assertThat(disk.list(DATA)).doesNotContain(Journal.FILE + 0);
        });
    host.crash();
    host.restart();
  }

  private Path journal() throws IOException {
    return ROOT.resolve(disk.list(ROOT).getFirst());
  }

  private void assertWhole(Path path, LogDirectoryOptions options) throws IOException {
    try (LogDirectory directory = LogDirectory.open(host, path, options)) {
      PartitionLog log = Fixture.openLog(directory, Fixture.CONFIG);
      assertThat(Fixture.readAll(log, 0, 1000)).hasSize(3);
      assertThat(log.damage().cases()).noneMatch(RecoveryCase::isDamage);
    }
    assertThat(disk.list(path)).noneMatch(name -> name.startsWith(Journal.FILE));
  }

  @Test
  void itIsReplayedAfterTheSettingWasRemoved() {
    simulation.run(
        host,
        "open",
        () -> {
          assertWhole(DATA, Fixture.withJournal());
          assertThat(disk.list(journal())).isEmpty();
        });
  }

  @Test
  void aDiskThatIsNotMountedRefusesTheStart() {
    simulation.run(
        host,
        "open",
        () -> {
          disk.rename(ROOT, Path.of("/away"));
          assertThatThrownBy(() -> LogDirectory.open(host, DATA, APART))
              .hasMessageContainingAll("/fast/journal-", "Mount that disk");
          disk.rename(Path.of("/away"), ROOT);
          assertWhole(DATA, APART);
        });
  }

  @Test
  void aLostJournalIsReportedAsDamage() {
    simulation.run(
        host,
        "open",
        () -> {
          for (String name : disk.list(journal())) {
            disk.delete(journal().resolve(name));
          }
          try (LogDirectory directory = LogDirectory.open(host, DATA, APART)) {
            assertThat(Fixture.openLog(directory, Fixture.CONFIG).damage().cases())
                .anyMatch(RecoveryCase::isDamage);
          }
        });
  }

  @Test
  void aMovedDirectoryOpensByTheRemedyOfItsRefusal() {
    simulation.run(
        host,
        "open",
        () -> {
          Path moved = Path.of("/moved");
          disk.rename(DATA, moved);
          assertThatThrownBy(() -> LogDirectory.open(host, moved, APART))
              .hasMessageContaining("Copy the files of its journal into /moved");
          for (String name : disk.list(journal())) {
            disk.rename(journal().resolve(name), moved.resolve(name));
          }
          disk.delete(moved.resolve(JournalPlace.FILE));
          assertWhole(moved, APART);
        });
  }

  @Test
  void itIsNotReplayedOverWhatAnEarlierVersionHasWritten() {
    simulation.run(
        host,
        "open",
        () -> {
          Journal.delete(disk, DATA, 0); // as the start of that version does
          assertThatThrownBy(() -> LogDirectory.open(host, DATA, APART))
              .hasMessageContainingAll("An earlier version", "delete /data/" + JournalPlace.FILE);
          disk.delete(DATA.resolve(JournalPlace.FILE));
          try (LogDirectory directory = LogDirectory.open(host, DATA, APART)) {
            assertThat(Fixture.readAll(Fixture.openLog(directory, Fixture.CONFIG), 0, 1000))
                .hasSize(1);
          }
        });
  }

  @Test
  @Tag("slow")
  void truncatingHundredsOfLogsNeedsNoSpaceOnItsDisk() {
    simulation.run(
        host,
        "open",
        () -> {
          LogDirectory directory = LogDirectory.open(host, DATA, APART.withJournalBytes(128 << 20));
          List<PartitionLog> logs = new ArrayList<>();
          for (int i = 0; i < 400; i++) {
            logs.add(
                directory.openLog(new TopicPartition("many", i), new Uuid(2, 2), Fixture.CONFIG));
          }
          for (int round = 1; round <= 2; round++) {
            for (PartitionLog log : logs) {
              Fixture.append(log, Fixture.batch(1, 10, round));
            }
            host.clock().sleep(Duration.ofSeconds(5));
          }
          long size = disk.size(journal().resolve(Journal.FILE + 0));
          for (PartitionLog log : logs) {
            log.truncateTo(1);
          }
          assertThat(disk.size(journal().resolve(Journal.FILE + 0))).isEqualTo(size);
        });
  }
}
