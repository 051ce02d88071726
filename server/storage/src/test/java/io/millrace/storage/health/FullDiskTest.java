package io.millrace.storage.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Clock;
import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.FaultyDisk;
import io.millrace.storage.Fixture;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.directory.KafkaDirectory;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.log.AppendResult;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.recovery.RecoveryCase;
import io.millrace.storage.segment.OffsetIndex;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A write that hits a full disk does no harm. A small workload that uses all features of a log
/// directory runs repeatedly, and each time a different operation finds the disk full. The caller
/// retries. In the end all data is present, even after a power loss.
final class FullDiskTest {
  private static final Path PATH = Path.of("/data");
  private static final TopicPartition PLAIN = new TopicPartition("plain", 0);
  private static final TopicPartition CUT = new TopicPartition("cut", 0);
  private static final TopicPartition TRANSACTIONS = new TopicPartition("transactions", 0);
  private static final TopicPartition RESET = new TopicPartition("reset", 0);
  private static final TopicPartition DELETED = new TopicPartition("deleted", 0);

  private static final LogDirectoryOptions OPTIONS =
      Fixture.withJournal().withCheckpointInterval(Duration.ofSeconds(2));

  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG).segmentBytes(1_500).indexIntervalBytes(100).build();

  private final TreeMap<TopicPartition, Integer> sequences = new TreeMap<>();
  private Clock clock = Fixture.host().clock();
  private int refusals;

  private interface Work<T> {
    T run() throws IOException;
  }

  @Test
  @Tag("slow")
  void anyOperationMayFindNoRoom() throws IOException {
    int operation = 1;
    while (isReached(operation, operation % 2 == 0)) {
      operation++;
    }
    assertThat(operation).isGreaterThan(150);
    assertThat(refusals).isGreaterThan(50);
  }

  /// The journal has records for which the second directory has no space, and the third one is new.
  @Test
  void directoriesThatAreFullAtTheStartAreUsedOnceThereIsRoom() {
    List<Path> paths = List.of(PATH, Path.of("/second"), Path.of("/third"));
    try (Simulation simulation = new Simulation(7)) {
      SimulatedHost host = simulation.host("node");
      simulation.run(
          host,
          "write",
          () -> {
            LogDirectories all = LogDirectories.open(host, PATH, paths.subList(0, 2), OPTIONS);
            LogDirectory second = all.opened().getLast();
            PartitionLog log = second.openLog(PLAIN, Fixture.TOPIC_ID, Fixture.CONFIG);
            for (int i = 0; i < 5; i++) {
              Fixture.append(log, Fixture.batch(1, 10, i));
              while (log.flushedOffset() <= i) {
                host.clock().sleep(Duration.ofMillis(1));
              }
            }
          });
      host.crash();
      host.restart();
      simulation.run(host, "start", () -> startFull(host, paths));
    }
  }

  @Test
  void aJournalMakesSpaceForItsOwnReplay() {
    try (Simulation simulation = new Simulation(7)) {
      SimulatedHost host = simulation.host("node");
      simulation.run(
          host,
          "write",
          () -> {
            PartitionLog log =
                LogDirectory.open(host, PATH, OPTIONS)
                    .openLog(PLAIN, Fixture.TOPIC_ID, Fixture.CONFIG);
            for (int i = 0; i < 5; i++) {
              Fixture.append(log, Fixture.batch(1, 10, i));
              while (log.flushedOffset() <= i) {
                host.clock().sleep(Duration.ofMillis(1));
              }
            }
          });
      host.kill();
      host.restart();
      Path segment = PATH.resolve(PLAIN.toString()).resolve(LogNames.file(0, LogNames.LOG));
      long batchBytes = Fixture.batch(1, 10, 0).remaining();
      simulation.run(
          host,
          "start",
          () -> {
            try (Disk.File file = host.disk().open(segment, Disk.OpenMode.EXISTING)) {
              file.truncate(batchBytes);
            }
            host.disk().setCapacity(host.disk().usedBytes());
            try (LogDirectory directory = LogDirectory.open(host, PATH, OPTIONS)) {
              assertThat(directory.openLog(PLAIN, Fixture.TOPIC_ID, Fixture.CONFIG).logEndOffset())
                  .isEqualTo(5);
            }
          });
    }
  }

  private static void startFull(Host host, List<Path> paths)
      throws IOException, InterruptedException {
    Path segment = paths.get(1).resolve(PLAIN.toString()).resolve(LogNames.file(0, LogNames.LOG));
    try (Disk.File file = host.disk().open(segment, Disk.OpenMode.EXISTING)) {
      file.truncate(Fixture.batch(1, 10, 0).remaining()); // all that was flushed without journal
    }
    host.disk().createDirectories(paths.getLast());
    FaultyDisk disk = new FaultyDisk(host.disk());
    disk.isFull = true;
    Uuid third;
    try (LogDirectories all =
        LogDirectories.open(Fixture.withDisk(host, disk), PATH, paths, OPTIONS)) {
      assertThat(all.opened()).hasSize(3);
      third = all.opened().getLast().directoryId();
      for (LogDirectory full : all.opened().subList(1, 3)) {
        assertThatThrownBy(() -> full.openLog(PLAIN, Fixture.TOPIC_ID, Fixture.CONFIG))
            .isInstanceOf(DiskFullException.class);
      }
      disk.isFull = false;
      // The replay is still pending, and would not find a renamed directory.
      assertThatThrownBy(() -> all.opened().get(1).setAsideStrays(_ -> false))
          .isInstanceOf(DiskFullException.class);
      host.clock().sleep(Duration.ofSeconds(2));
      PartitionLog log = all.opened().get(1).openLog(PLAIN, Fixture.TOPIC_ID, Fixture.CONFIG);
      assertThat(Fixture.readAll(log, 0, 10_000)).hasSize(5);
      all.opened().getLast().openLog(CUT, Fixture.TOPIC_ID, Fixture.CONFIG);
    }
    try (LogDirectory again = LogDirectory.open(host, paths.getLast(), OPTIONS)) {
      assertThat(again.directoryId()).isEqualTo(third);
    }
  }

  /// Retention frees the space, and the node crashes before a checkpoint can say so.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void segmentsThatRetentionDeletedOnAFullDiskAreNotTakenForLost(boolean isRenamedBefore) {
    LogConfig kept = ConfigBuilder.from(CONFIG).fileDeleteDelayMs(60_000).build();
    try (Simulation simulation = new Simulation(7)) {
      SimulatedHost host = simulation.host("node");
      FaultyDisk disk = new FaultyDisk(host.disk());
      simulation.run(
          host,
          "fill",
          () -> {
            LogDirectory directory = LogDirectory.open(Fixture.withDisk(host, disk), PATH, OPTIONS);
            PartitionLog log = directory.openLog(PLAIN, Fixture.TOPIC_ID, kept);
            for (int i = 0; i < 20; i++) {
              Fixture.append(log, Fixture.batch(1, 300, i));
            }
            log.flush();
            directory.checkpoint();
            log.updateConfig(ConfigBuilder.from(kept).retentionBytes(1_000).build());
            disk.isFull = !isRenamedBefore;
            assertThat(log.reshaping().deleteExpired(0)).isPositive();
            disk.isFull = true;
            disk.mostUsableBytes = 0;
            host.clock().sleep(Duration.ofSeconds(4));
            assertThat(host.disk().list(log.path())).noneMatch(name -> name.endsWith(".deleted"));
          });
      for (boolean opensLog : List.of(false, true)) {
        host.kill();
        host.restart();
        simulation.run(
            host,
            "start",
            () -> {
              LogDirectory directory = LogDirectory.open(host, PATH, OPTIONS);
              if (opensLog) {
                PartitionLog log = directory.openLog(PLAIN, Fixture.TOPIC_ID, kept);
                assertThat(log.logStartOffset()).isPositive();
                assertThat(log.damage().cases()).noneMatch(RecoveryCase::isDamage);
              }
              directory.checkpoint();
              assertThat(DirectoryCheckpoint.read(disk, PATH).orElseThrow().hasUntracedDeletions())
                  .isEqualTo(!opensLog);
            });
      }
    }
  }

  /// The start removes the file of a deleted segment, and has no space to create its name again.
  @Test
  void segmentsThatAStartRemovedOnAFullDiskAreNotTakenForLost() {
    LogConfig kept = ConfigBuilder.from(CONFIG).fileDeleteDelayMs(60_000).build();
    try (Simulation simulation = new Simulation(7)) {
      SimulatedHost host = simulation.host("node");
      simulation.run(
          host,
          "fill",
          () -> {
            LogDirectory directory = LogDirectory.open(host, PATH, OPTIONS);
            PartitionLog log = directory.openLog(PLAIN, Fixture.TOPIC_ID, kept);
            for (int i = 0; i < 20; i++) {
              Fixture.append(log, Fixture.batch(1, 300, i));
            }
            log.flush();
            directory.checkpoint();
            log.updateConfig(ConfigBuilder.from(kept).retentionBytes(1_000).build());
            assertThat(log.reshaping().deleteExpired(0)).isPositive();
          });
      host.kill();
      host.restart();
      simulation.run(
          host,
          "start without space",
          () -> {
            FaultyDisk disk = new FaultyDisk(host.disk());
            disk.hasRoomFor = path -> !path.toString().contains(".log.deleted");
            LogDirectory directory = LogDirectory.open(Fixture.withDisk(host, disk), PATH, OPTIONS);
            assertThatThrownBy(() -> directory.openLog(PLAIN, Fixture.TOPIC_ID, kept))
                .isInstanceOf(DiskFullException.class);
          });
      host.kill();
      host.restart();
      simulation.run(
          host,
          "start",
          () -> {
            PartitionLog log =
                LogDirectory.open(host, PATH, OPTIONS).openLog(PLAIN, Fixture.TOPIC_ID, kept);
            assertThat(log.logStartOffset()).isPositive();
            assertThat(log.damage().cases()).noneMatch(RecoveryCase::isDamage);
          });
    }
  }

  /// Until a replica is placed there, only the background job writes to it.
  @Test
  void aNewDirectoryThatWasFullAtTheStartIsNotTakenForKafkas() {
    try (Simulation simulation = new Simulation(7)) {
      SimulatedHost host = simulation.host("node");
      FaultyDisk disk = new FaultyDisk(host.disk());
      simulation.run(
          host,
          "start",
          () -> {
            host.disk().createDirectories(PATH);
            disk.isFull = true;
            LogDirectory.open(Fixture.withDisk(host, disk), PATH, OPTIONS, false);
            disk.isFull = false;
          });
      simulation.runFor(Duration.ofMinutes(2));
      host.kill();
      assertThat(KafkaDirectory.isKafkas(host.disk(), PATH)).isFalse();
    }
  }

  @Test
  void indexEntriesWaitInMemoryForRoom() {
    try (Simulation simulation = new Simulation(7)) {
      SimulatedHost host = simulation.host("node");
      simulation.run(
          host,
          "index",
          () -> {
            host.disk().createDirectories(PATH);
            FaultyDisk disk = new FaultyDisk(host.disk());
            disk.isFull = true;
            OffsetIndex index = new OffsetIndex(disk, PATH, 0, 0);
            for (int i = 1; i <= 3_000; i++) {
              disk.isFull = i < 2_000;
              index.append(i, 10 * i);
              assertThat(index.file().fileEntries()).isLessThan(i < 2_000 ? 1 : 3_000);
            }
            assertThat(index.file().fileEntries()).isPositive();
            index.file().writePending();
            for (int i = 1; i <= 3_000; i++) {
              assertThat(index.floorOffset(i)).isEqualTo(new OffsetIndex.Entry(i - 1, i, 10 * i));
            }
          });
    }
  }

  /// Returns whether the workload had that many operations.
  private boolean isReached(int operation, boolean losesPower) throws IOException {
    sequences.clear();
    try (Simulation simulation = new Simulation(7)) {
      SimulatedHost host = simulation.host("node");
      clock = host.clock();
      FaultyDisk disk = new FaultyDisk(host.disk());
      disk.untilFull.set(operation);
      List<LogDirectory> opened = new ArrayList<>();
      simulation.run(host, "work", () -> opened.add(work(Fixture.withDisk(host, disk))));
      LogDirectory directory = opened.getFirst();
      if (losesPower) {
        simulation.runUntil(() -> isFlushed(directory), Duration.ofSeconds(6));
      } else {
        simulation.runFor(Duration.ofSeconds(6));
      }
      assertThat(directory.isFailed()).isFalse();
      TreeMap<TopicPartition, Long> ends = new TreeMap<>();
      for (PartitionLog log : directory.logs()) {
        assertThat(log.flushedOffset()).as("%s", log).isEqualTo(log.logEndOffset());
        ends.put(log.partition(), log.logEndOffset());
      }
      boolean isReached = disk.untilFull.get() <= 0;
      if (!losesPower) {
        for (PartitionLog log : directory.logs()) {
          assertThat(host.disk().exists(log.path().resolve(LogNames.BEING_TRUNCATED))).isFalse();
        }
      }
      if (losesPower) {
        host.crash();
        host.restart();
      } else {
        simulation.run(host, "close", directory::close);
      }
      simulation.run(host, "look", () -> check(host, ends));
      return isReached;
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("operation " + operation, e);
    }
  }

  private static boolean isFlushed(LogDirectory directory) {
    return directory.logs().stream().allMatch(log -> log.flushedOffset() == log.logEndOffset());
  }

  /// Retries a rejected operation once, after the directory has rechecked the disk.
  private <T> T insist(Work<T> work) throws IOException, InterruptedException {
    try {
      return work.run();
    } catch (DiskFullException e) {
      refusals++;
      clock.sleep(Duration.ofMillis(1_100));
      return work.run();
    }
  }

  private LogDirectory work(Host host) throws IOException, InterruptedException {
    LogDirectory directory = insist(() -> LogDirectory.open(host, PATH, OPTIONS));
    for (TopicPartition partition : List.of(PLAIN, CUT, TRANSACTIONS, RESET, DELETED)) {
      open(directory, partition, Fixture.TOPIC_ID);
    }
    for (int i = 0; i < 25; i++) {
      append(directory, PLAIN);
      append(directory, CUT);
      append(directory, RESET);
      append(directory, DELETED);
      transact(directory, i);
      if (i % 8 == 0) {
        host.clock().sleep(Duration.ofMillis(50));
      }
    }
    insist(
        () -> {
          directory.checkpoint();
          return directory;
        });
    insist(() -> cut(log(directory, CUT), 20));
    insist(() -> reset(log(directory, RESET), 100));
    directory.deleteLog(DELETED);
    sequences.clear();
    sequences.put(PLAIN, 50);
    sequences.put(CUT, 20);
    open(directory, DELETED, new Uuid(5, 5));
    insist(() -> log(directory, PLAIN).advanceLogStartOffset(12));
    log(directory, PLAIN).reshaping().deleteExpired(host.clock().wallMs());
    for (int i = 0; i < 5; i++) {
      append(directory, PLAIN);
      append(directory, CUT);
      append(directory, RESET);
      append(directory, DELETED);
      host.clock().sleep(Duration.ofMillis(700));
    }
    return directory;
  }

  private static PartitionLog log(LogDirectory directory, TopicPartition partition) {
    return directory.log(partition).orElseThrow();
  }

  private void open(LogDirectory directory, TopicPartition partition, Uuid topicId)
      throws IOException, InterruptedException {
    insist(() -> directory.openLog(partition, topicId, CONFIG));
  }

  private static PartitionLog cut(PartitionLog log, long offset) throws IOException {
    log.truncateTo(offset);
    return log;
  }

  private static PartitionLog reset(PartitionLog log, long offset) throws IOException {
    log.truncateFullyAndStartAt(offset);
    return log;
  }

  private void append(LogDirectory directory, TopicPartition partition)
      throws IOException, InterruptedException {
    int sequence = sequences.getOrDefault(partition, 0);
    PartitionLog log = log(directory, partition);
    long end = log.logEndOffset();
    AppendResult result = insist(() -> Fixture.append(log, Fixture.ofProducer(1, 0, sequence, 2)));
    assertThat(result.duplicate()).isFalse();
    assertThat(result.baseOffset()).isEqualTo(end);
    sequences.put(partition, sequence + 2);
  }

  /// Every second transaction is aborted.
  private void transact(LogDirectory directory, int count)
      throws IOException, InterruptedException {
    PartitionLog log = log(directory, TRANSACTIONS);
    insist(() -> Fixture.appendInTransaction(log, 9, 0, count, 1));
    insist(() -> Fixture.end(log, 9, 0, count % 2 == 0));
  }

  private static void check(Host host, Map<TopicPartition, Long> ends) throws IOException {
    try (LogDirectory directory = LogDirectory.open(host, PATH, OPTIONS)) {
      assertThat(ends).hasSize(5);
      for (TopicPartition partition : ends.keySet()) {
        PartitionLog log = directory.openLog(partition, Uuid.ZERO, CONFIG);
        assertThat(log.damage().cases()).as("%s", partition).noneMatch(RecoveryCase::isDamage);
        assertThat(log.logEndOffset()).as("%s", partition).isEqualTo(ends.get(partition));
        long count =
            Fixture.readAll(log, log.logStartOffset(), 10_000).stream()
                .mapToLong(batch -> batch.lastOffset() - batch.baseOffset() + 1)
                .sum();
        assertThat(count).isGreaterThanOrEqualTo(log.logEndOffset() - log.logStartOffset());
      }
      assertThat(log(directory, PLAIN).logStartOffset()).isEqualTo(12);
      assertThat(log(directory, PLAIN).logEndOffset()).isEqualTo(60);
      assertThat(log(directory, CUT).logEndOffset()).isEqualTo(30);
      assertThat(log(directory, RESET).logStartOffset()).isEqualTo(100);
      assertThat(log(directory, RESET).logEndOffset()).isEqualTo(110);
      assertThat(log(directory, DELETED).logEndOffset()).isEqualTo(10);
      PartitionLog transactions = log(directory, TRANSACTIONS);
      assertThat(transactions.logEndOffset()).isEqualTo(50);
      assertThat(transactions.abortedTransactions(0, 50).orThrow()).hasSize(12);
    }
  }
}
