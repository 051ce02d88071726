package io.millrace.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Disk;
import io.millrace.host.DurableDirectories;
import io.millrace.host.Tasks;
import io.millrace.protocol.Uuid;
import io.millrace.simulator.DiskFaults;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.FaultyDisk;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.DeletedLogs;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.Durability;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.file.PartitionMetadata;
import io.millrace.storage.file.PartlyReadableFile;
import io.millrace.storage.flush.JournalHead;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.AppendOrigin;
import io.millrace.storage.segment.EndMarker;
import io.millrace.storage.segment.SegmentSalvage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a start finds on Linux after an unclean stop: bytes that only the page cache has, bad
/// sectors, any subset of the unforced blocks, and directories that an operator has moved.
final class UncleanDiskTest {
  private static final Path FIRST = Path.of("/first");
  private static final Path SECOND = Path.of("/second");
  private static final Path LOG = FIRST.resolve(Fixture.PARTITION.toString());
  private static final Path SEGMENT = Fixture.logFile(FIRST, 0);
  private static final LogDirectoryOptions JOURNALED = Fixture.OPTIONS.withJournalBytes(1 << 20);
  private static final LogConfig REPLICATED =
      ConfigBuilder.from(Fixture.CONFIG).durability(Durability.REPLICATED).build();
  private static final int BATCHES = 6;
  private static final int BLOCK = Disk.DIRECT_BLOCK_BYTES;

  private final Simulation simulation = new Simulation(1);
  private SimulatedHost host = simulation.host("node");
  private LogDirectoryOptions options = JOURNALED;

  private interface Life {
    void run(LogDirectory directory, PartitionLog log) throws IOException, InterruptedException;
  }

  @AfterEach
  void close() {
    simulation.close();
  }

  private LogDirectories open() throws IOException {
    return LogDirectories.open(host, FIRST, List.of(FIRST, SECOND), options);
  }

  /// Runs one process, and kills it.
  private void run(Tasks.Body process) {
    simulation.run(host, "process", process);
    host.kill();
    host.restart();
  }

  private void live(Life life) {
    run(
        () -> {
          LogDirectory directory = LogDirectory.open(host, FIRST, options);
          life.run(directory, Fixture.openLog(directory, Fixture.CONFIG));
        });
  }

  private void cutPower() {
    host.crash();
    host.restart();
  }

  private void append(PartitionLog log, int count) throws IOException, InterruptedException {
    for (int i = 0; i < count; i++) {
      Fixture.append(log, Fixture.batch(1, 2 * BLOCK, 1));
      while (log.storedOffset() < log.logEndOffset()) {
        host.clock().sleep(Duration.ofMillis(1));
      }
    }
  }

  private static void checkWhole(PartitionLog log) throws IOException {
    assertThat(log.damage().cases()).noneMatch(RecoveryCase::isDamage);
    assertThat(Fixture.readAll(log, 0, 1 << 20)).hasSize(BATCHES);
  }

  @ParameterizedTest
  @CsvSource({"false, true", "true, true", "false, false", "true, false"})
  void recordsThatAFailedFsyncHasLeftInThePageCacheAreWrittenAgain(
      boolean hasCheckpoint, boolean hasDirectIo) {
    if (!hasDirectIo) {
      host.disk().faults().refuseDirectReads();
    }
    live(
        (directory, log) -> {
          append(log, 1);
          if (hasCheckpoint) {
            directory.checkpoint();
          }
          log.updateConfig(REPLICATED);
          append(log, BATCHES - 1);
          host.disk().faults().fail(DiskFaults.Operation.FORCE, SEGMENT);
          assertThatThrownBy(log::flush).isInstanceOf(IOException.class);
        });
    host.disk().faults().heal();

    live((_, log) -> assertThat(log.flushedOffset()).isEqualTo(BATCHES));
    cutPower();

    live((_, log) -> checkWhole(log));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBadSectorAnywhereCostsOnlyRecordsThatAreNamed(boolean hasJournal) {
    options = hasJournal ? JOURNALED : Fixture.OPTIONS;
    for (int choice = 0; ; choice++) {
      host = simulation.host("node" + choice);
      live(
          (directory, log) -> {
            append(log, 3);
            directory.checkpoint();
            append(log, BATCHES - 3);
          });
      cutPower();
      List<Map.Entry<Path, Integer>> sectors = sectors();
      if (choice == sectors.size()) {
        assertThat(choice).isGreaterThan(5);
        return;
      }
      Map.Entry<Path, Integer> bad = sectors.get(choice);
      host.disk().breakSector(bad.getKey(), bad.getValue());

      live(
          (_, log) -> {
            List<OffsetRange> lost = log.damage().lostOffsets();
            Set<Long> read =
                Fixture.readAll(log, 0, 1 << 20).stream()
                    .map(Fixture.Stored::baseOffset)
                    .collect(Collectors.toSet());
            assertThat(LongStream.range(0, BATCHES).filter(offset -> !read.contains(offset)))
                .as("missing after %s", bad)
                .hasSizeLessThan(3)
                .allMatch(
                    offset ->
                        lost.stream()
                            .anyMatch(range -> range.from() <= offset && offset < range.to()));
          });
    }
  }

  /// Those that a start reads, of the files that it can do without.
  private List<Map.Entry<Path, Integer>> sectors() {
    List<Map.Entry<Path, Integer>> sectors = new ArrayList<>();
    for (Path file : host.disk().files(FIRST)) {
      if (file.toString().matches(".*(journal.*|index|log|millrace-checkpoint)")) {
        int end = Math.min(20 * BLOCK, host.disk().content(file).orElseThrow().length);
        for (int at = file.equals(SEGMENT) ? 6 * BLOCK : 0; at < end; at += BLOCK) {
          sectors.add(Map.entry(file, at));
        }
      }
    }
    return sectors;
  }

  @Test
  void flushedRecordsSurviveWhicheverOtherBlocksDo() {
    for (int round = 0; round < 20; round++) {
      host = simulation.host("node" + round);
      live(
          (_, log) -> {
            append(log, BATCHES);
            log.updateConfig(REPLICATED);
            append(log, BATCHES);
          });
      host.disk().writeBackSome();
      cutPower();

      live(
          (_, log) ->
              assertThat(Fixture.readAll(log, 0, 1 << 20))
                  .extracting(Fixture.Stored::baseOffset)
                  .startsWith(0L, 1L, 2L, 3L, 4L, 5L));
    }
  }

  @Test
  void recordsInMemoryAreNotStoredWhateverTheDurabilityHasBecome() {
    live(
        (_, log) -> {
          append(log, 1);
          host.disk().setCapacity(host.disk().usedBytes());
          Fixture.append(log, Fixture.batch(1, 2 * BLOCK, 1));
          log.updateConfig(REPLICATED);
          host.clock().sleep(Duration.ofSeconds(3));
          assertThat(log.storedOffset()).isEqualTo(1);

          host.disk().setCapacity(1L << 40);
          host.clock().sleep(Duration.ofSeconds(3));
          assertThat(log.storedOffset()).isEqualTo(2);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLogThatWasMovedAwayFromItsJournalStopsTheStartUntilItIsBack(boolean hasPredecessor) {
    Uuid id = new Uuid(5, 5);
    run(() -> open().close());
    if (hasPredecessor) {
      live((directory, log) -> directory.trashLog(log.partition(), log.topicId()));
    }
    run(
        () ->
            append(
                LogDirectory.open(host, FIRST, options)
                    .openLog(Fixture.PARTITION, id, Fixture.CONFIG),
                BATCHES));
    if (hasPredecessor) {
      cutPower();
    }
    Path moved = SECOND.resolve(Fixture.PARTITION.toString());
    host.disk().move(LOG, moved);

    run(
        () ->
            assertThatThrownBy(this::open)
                .hasMessageContaining("orders-3 was moved to /second")
                .hasMessageContaining("journal of /first"));

    host.disk().move(moved, LOG);
    run(
        () ->
            checkWhole(
                LogDirectory.open(host, FIRST, options)
                    .openLog(Fixture.PARTITION, id, Fixture.CONFIG)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLogThatMayBeOnAnUnreadableDiskStopsTheStart(boolean isUnmounted) {
    run(() -> open().close());
    live((_, log) -> append(log, BATCHES));
    Path moved = SECOND.resolve(Fixture.PARTITION.toString());
    host.disk().move(LOG, moved);

    if (isUnmounted) {
      host.disk().move(SECOND, Path.of("/away"));
    } else {
      host.disk().faults().fail(DiskFaults.Operation.READ, SECOND);
    }
    run(
        () ->
            assertThatThrownBy(this::open)
                .hasMessageContaining("may have been moved to /second, which cannot be read"));

    host.disk().faults().heal();
    host.disk().move(isUnmounted ? Path.of("/away", Fixture.PARTITION.toString()) : moved, LOG);
    live((_, log) -> checkWhole(log));
  }

  @Test
  void afterACleanStopItIsNotCreatedAgain() {
    Uuid id = new Uuid(5, 5);
    run(
        () -> {
          try (LogDirectories all = open()) {
            append(all.metadata().openLog(Fixture.PARTITION, id, Fixture.CONFIG), BATCHES);
          }
        });
    host.disk().move(LOG, SECOND.resolve(Fixture.PARTITION.toString()));
    host.disk().faults().fail(DiskFaults.Operation.READ, SECOND);

    run(
        () -> {
          LogDirectories all = open();
          Uuid first = all.metadata().directoryId();
          assertThat(all.homeOf(Fixture.PARTITION, id, first))
              .isEqualTo(new LogDirectories.Home.Elsewhere(LogDirectories.ABSENT));
          assertThat(all.homeOf(Fixture.PARTITION, new Uuid(6, 6), first))
              .isInstanceOf(LogDirectories.Home.Here.class);
        });
  }

  @Test
  void theJournalOfALogThatIsNowhereIsKept() {
    run(() -> open().close());
    live((_, log) -> append(log, BATCHES));
    host.disk().move(LOG, Path.of("/elsewhere"));

    run(() -> assertThat(open().metadata().quarantinedJournals()).isNotEmpty());
    live((_, log) -> assertThat(log.damage().isUnresolved()).isTrue());
  }

  @Test
  void anInterruptedStartKeepsThatJournalToo() {
    run(() -> open().close());
    live((_, log) -> append(log, BATCHES));
    host.disk().move(LOG, Path.of("/elsewhere"));
    Path directory = Objects.requireNonNull(LOG.getParent());
    // The first step of setting a journal aside.
    run(
        () -> {
          JournalHead.Content head = JournalHead.read(host.disk(), directory).orElseThrow();
          try (JournalHead file = JournalHead.open(host.disk(), directory, head.id())) {
            file.releaseBefore(Long.MAX_VALUE);
          }
        });

    run(() -> assertThat(open().metadata().quarantinedJournals()).isNotEmpty());
  }

  @Test
  void aLogThatWasDeletedAndCreatedOnAnotherDiskIsNotTakenForMoved() {
    run(
        () -> {
          List<LogDirectory> both = open().opened();
          append(Fixture.openLog(both.getFirst(), Fixture.CONFIG), BATCHES);
          both.getFirst().deleteLog(Fixture.PARTITION);
          both.getFirst().home().deletions().runAll();
          append(both.getLast().openLog(Fixture.PARTITION, new Uuid(5, 5), Fixture.CONFIG), 1);
        });

    run(() -> assertThat(open().metadata().quarantinedJournals()).isEmpty());
  }

  @Test
  void aNewDirectoryIsDurableWhicheverCallHasFailedBefore() {
    Path deep = Path.of("/one/two/three");
    for (int call = 1; call <= 9; call++) {
      host = simulation.host("node" + call);
      host.disk().faults().failCall(call, false);
      run(
          () ->
              assertThatThrownBy(() -> DurableDirectories.create(host.disk(), deep))
                  .isInstanceOf(IOException.class));
      run(() -> DurableDirectories.create(host.disk(), deep));
      cutPower();
      run(() -> assertThat(host.disk().isDirectory(deep)).isTrue());
    }
  }

  @Test
  void aSectorThatFailsDuringASalvageIsNotCopiedAsZeros() {
    options = Fixture.OPTIONS;
    live((_, log) -> append(log, BATCHES));
    run(
        () -> {
          SegmentSalvage salvage = SegmentSalvage.of(host.disk(), SEGMENT, 0);
          host.disk().breakSector(SEGMENT, 2 * BLOCK);
          assertThatThrownBy(() -> salvage.copy(host.disk(), SEGMENT, Path.of("/copy")))
              .hasMessageContaining("another sector of " + SEGMENT);
        });
  }

  @Test
  void aSalvageThatDoesNotFitWritesNothing() {
    options = Fixture.OPTIONS;
    live((_, log) -> append(log, BATCHES));
    run(
        () -> {
          FaultyDisk disk = new FaultyDisk(host.disk());
          disk.mostUsableBytes = BLOCK;
          SegmentSalvage salvage = SegmentSalvage.of(disk, SEGMENT, 0);
          assertThatThrownBy(() -> salvage.copy(disk, SEGMENT, Path.of("/copy")))
              .hasMessageContaining("the repair of " + SEGMENT + " needs 1 MB of free space");
          assertThat(disk.exists(Path.of("/copy"))).isFalse();
        });
  }

  @Test
  void aLogThatIsMovedAfterCleanStopsKeepsItsStartAndItsRecords() {
    Path moved = SECOND.resolve(Fixture.PARTITION.toString());
    for (int round = 0; round < 3; round++) {
      int index = round;
      run(
          () -> {
            try (LogDirectories both = open()) {
              PartitionLog log = Fixture.openLog(both.opened().get(index % 2), Fixture.CONFIG);
              assertThat(log.logStartOffset()).isEqualTo(index);
              assertThat(log.logEndOffset()).isEqualTo((long) index * BATCHES);
              assertThat(log.damage().cases()).noneMatch(RecoveryCase::isDamage);
              assertThat(both.opened().get(1 - index % 2).home().checkpoints().unopened())
                  .isEmpty();
              append(log, BATCHES);
              log.followLogStartOffset(index + 1);
            }
          });
      host.disk().move(index % 2 == 0 ? LOG : moved, index % 2 == 0 ? moved : LOG);
    }
  }

  @Test
  void aRepairReadsBeforeAndAfterALongScratch() {
    Path path = Path.of("/file");
    byte[] ones = new byte[1_000 * BLOCK];
    Arrays.fill(ones, (byte) 1);
    host.disk().tamper(path, Optional.of(ones));
    LongStream.range(10, 300).forEach(block -> host.disk().breakSector(path, block * BLOCK));
    run(
        () -> {
          try (PartlyReadableFile file =
              PartlyReadableFile.forRepair(host.disk(), host.disk().openReadOnly(path), path)) {
            assertThat(file.findDamageEnd()).isBetween(300L * BLOCK, 364L * BLOCK);
            ByteBuffer again = ByteBuffer.allocate(ones.length);
            file.read(again, 0);
            assertThat(again.array()).startsWith(1).endsWith(1);
          }
        });
  }

  @Test
  void aLogWhoseLastSectorIsBadContinuesInANewSegment() {
    options = Fixture.OPTIONS;
    live(
        (directory, log) -> {
          append(log, BATCHES);
          directory.close();
        });
    host.disk().breakSector(SEGMENT, host.disk().content(SEGMENT).orElseThrow().length - 1);
    live(
        (_, log) -> {
          append(log, 1);
          assertThat(Fixture.readAll(log, BATCHES, 1 << 20)).hasSize(1);
        });
  }

  @Test
  void soDoesOneWhoseLastSectorGoesBadWhileItIsIdle() {
    options = Fixture.OPTIONS;
    live(
        (directory, log) -> {
          append(log, BATCHES);
          host.clock().sleep(Duration.ofMinutes(2));
          host.disk().breakSector(SEGMENT, host.disk().content(SEGMENT).orElseThrow().length - 1);
          Fixture.append(log, Fixture.batch(1, 100, 1));
          log.flush();
          assertThat(directory.isFailed()).isFalse();
          assertThat(Fixture.readAll(log, BATCHES, 1 << 20)).hasSize(1);
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {".index", ".timeindex"})
  void anIndexIsCutAtABadSector(String suffix) {
    LogConfig dense = ConfigBuilder.from(REPLICATED).indexIntervalBytes(1).build();
    run(
        () -> {
          LogDirectory directory = LogDirectory.open(host, FIRST, options);
          PartitionLog log = Fixture.openLog(directory, dense);
          for (int i = 0; i < BATCHES; i++) {
            Fixture.append(log, Fixture.batch(1, 100, i));
            if (i == BATCHES / 2) {
              log.flush();
            }
          }
          directory.checkpoint();
        });
    host.disk().breakSector(Fixture.file(FIRST, 0, suffix), 0);

    run(() -> checkWhole(Fixture.openLog(LogDirectory.open(host, FIRST, options), dense)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theTopicIdOfALogThatWasEmptyAtARestartOutlastsAPowerLoss(boolean isStopClean) {
    live(
        (directory, _) -> {
          directory.checkpoint();
          if (isStopClean) {
            directory.close();
          }
        });
    if (!isStopClean) {
      cutPower();
    }
    live((_, log) -> append(log, BATCHES));
    cutPower();

    run(() -> assertThat(PartitionMetadata.read(host.disk(), LOG)).contains(Fixture.TOPIC_ID));
  }

  @Test
  void aLogWithoutItsTopicIdIsMarkedWhenTheEndOfTheJournalIsLost() {
    live(
        (directory, log) -> {
          append(log, 1);
          directory.checkpoint();
          append(log, BATCHES - 1);
        });
    cutPower();
    host.disk().tamper(LOG.resolve("partition.metadata"), Optional.of(new byte[0]));
    for (Path file : host.disk().files(FIRST)) {
      if (file.toString().matches(".*journal-\\d")) {
        for (int block = 0; block < 40; block++) {
          host.disk().breakSector(file, (long) block * BLOCK);
        }
      }
    }

    live((_, log) -> assertThat(log.damage().cases()).contains(RecoveryCase.JOURNAL_DAMAGED));
  }

  @Test
  void anEmptyLogInTheTrashOutlastsAPowerLoss() {
    live(
        (directory, log) -> {
          directory.trashLog(log.partition(), log.topicId());
          directory.checkpoint();
        });
    cutPower();

    var key = new DeletedLogs.Key(Fixture.TOPIC_ID, Fixture.PARTITION.partition());
    run(
        () ->
            assertThat(LogDirectory.open(host, FIRST, options).deletedLogs().inspect(key))
                .map(DeletedLogs.Intact::endOffset)
                .contains(0L));
  }

  /// Each attempt keeps other unforced blocks and names.
  @Test
  void aNewLogIsFoundIfAPowerLossUndoesItsMoveToTheTrash() {
    for (int attempt = 0; attempt < 20; attempt++) {
      Uuid id = new Uuid(7, attempt);
      run(
          () -> {
            LogDirectory directory = LogDirectory.open(host, FIRST, options);
            directory.trashLog(
                directory.openLog(Fixture.PARTITION, id, Fixture.CONFIG).partition(), id);
          });
      cutPower();

      var key = new DeletedLogs.Key(id, Fixture.PARTITION.partition());
      run(
          () -> {
            LogDirectory directory = LogDirectory.open(host, FIRST, options);
            directory.trashLog(Fixture.PARTITION, id);
            assertThat(directory.deletedLogs().inspect(key)).isPresent();
          });
    }
  }

  @Test
  void aDiskThatIsAwayIsNotTakenForBadSectors() {
    options = Fixture.OPTIONS;
    live((_, log) -> append(log, BATCHES));
    host.disk().files(FIRST).forEach(file -> host.disk().breakSector(file, 0));
    run(
        () ->
            assertThatThrownBy(() -> SegmentSalvage.of(host.disk(), SEGMENT, 0))
                .hasMessageContaining("Input/output error"));
  }

  @Test
  void aLostEndBehindOtherDamageKeepsItsOffsets() {
    options = Fixture.OPTIONS;
    live((_, log) -> append(log, BATCHES));
    host.disk().breakSector(SEGMENT, 2 * BLOCK);
    host.disk().breakSector(SEGMENT, host.disk().content(SEGMENT).orElseThrow().length - 1);
    live(
        (_, log) ->
            assertThat(log.damage().lostOffsets().getLast().to()).isGreaterThanOrEqualTo(BATCHES));
  }

  /// The next commit of the producer would make the aborted record visible.
  @Test
  void anAbortThatCountsAsStoredOutlastsAPowerLossInEveryMode() {
    run(
        () -> {
          PartitionLog log = Fixture.openLog(LogDirectory.open(host, FIRST, options), REPLICATED);
          Fixture.appendInTransaction(log, 7, 0, 0, 1);
          log.flush();
          ByteBuffer marker = new EndMarker(7, (short) 0, 0, false).toBatch(1);
          log.append(marker.putLong(0, 1), 0, AppendOrigin.REPLICATION);
          while (log.storedOffset() < 2) {
            host.clock().sleep(Duration.ofNanos(1000));
          }
        });
    cutPower();
    run(
        () ->
            assertThat(
                    Fixture.openLog(LogDirectory.open(host, FIRST, options), REPLICATED)
                        .logEndOffset())
                .isEqualTo(2));
  }
}
