package io.millrace.storage.recovery;

import static io.millrace.storage.Fixture.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Host;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.FaultyDisk;
import io.millrace.storage.Fixture;
import io.millrace.storage.checkpoint.LostOffsets;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.Durability;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.flush.JournalPlace;
import io.millrace.storage.health.DamageReports;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.repair.LossReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Files that were removed, moved or put back while the node was down are not taken for the result
/// of its own work.
final class OperatorsFilesTest {
  /// Segments of three batches, whose files are removed without a delay.
  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG).segmentBytes(1200).build();

  @TempDir Path data;
  @TempDir Path copy;

  private static PartitionLog append(LogDirectory directory, int count) throws IOException {
    PartitionLog log = Fixture.openLog(directory, CONFIG);
    for (int i = 0; i < count; i++) {
      Fixture.append(log, batch(1, 300, i));
    }
    log.flush();
    log.noteCommitted(log.logEndOffset());
    return log;
  }

  private static boolean isDamaged(Path path) throws IOException {
    try (LogDirectory directory = Fixture.open(path)) {
      return Fixture.openLog(directory, CONFIG).damage().isUnresolved();
    }
  }

  @Test
  void aMissingFirstSegmentIsLostWhateverTheDelayOfDeletions() throws IOException {
    try (LogDirectory directory = Fixture.open(data)) {
      append(directory, 9);
    }
    Files.delete(Fixture.logFile(data, 0));
    assertThat(isDamaged(data)).isTrue();
  }

  @Test
  @Tag("slow")
  @Timeout(120)
  void aDeletedSegmentLeavesItsTraceUntilACheckpointHasTheDeletion() throws Exception {
    try (LogDirectory directory = Fixture.open(data)) {
      PartitionLog log = append(directory, 9);
      directory.checkpoint();
      log.followLogStartOffset(3);
      log.reshaping().deleteExpired(0);
      while (Fixture.names(data).stream().anyMatch(name -> name.startsWith(LogNames.file(0, "")))) {
        Thread.sleep(10);
      }
      Fixture.copy(data, copy);
    }
    assertThat(isDamaged(copy)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void backupsOfTheLastSegmentsAreRestoredIfTheyReachTheEnd(boolean reach) throws IOException {
    try (LogDirectory directory = Fixture.open(data)) {
      append(directory, 9);
    }
    for (long base : new long[] {3, 6}) {
      Files.move(Fixture.logFile(data, base), Fixture.file(data, base, ".log.restored"));
    }
    if (!reach) {
      Files.delete(Fixture.file(data, 6, ".log.restored"));
    }
    try (LogDirectory directory = Fixture.open(data)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      assertThat(log.logEndOffset()).isEqualTo(reach ? 9 : 3);
      assertThat(log.damage().isUnresolved()).isEqualTo(!reach);
    }
  }

  @Test
  @Tag("slow")
  @Timeout(120)
  void anActiveSegmentThatIsRemovedInUseIsReported() throws Exception {
    var options = Fixture.OPTIONS.withCheckpointInterval(Duration.ofMillis(1));
    try (LogDirectory directory = LogDirectory.open(Fixture.host(), data, options)) {
      PartitionLog log = append(directory, 1);
      Files.delete(Fixture.logFile(data, 0));
      while (!log.home().damages().has(Fixture.PARTITION)) {
        Thread.sleep(10);
      }
      assertThat(log.home().damages().take())
          .isEqualTo(new DamageReports.Location(Fixture.PARTITION, 0));
    }
  }

  @Test
  void laterSegmentsBesideAnUnpackedBackupAreFoundAtOnce() throws IOException {
    try (LogDirectory directory = Fixture.open(data)) {
      append(directory, 1);
    }
    Fixture.copy(data, copy);
    try (LogDirectory directory = Fixture.open(data)) {
      append(directory, 5);
    }
    Files.copy(Fixture.logFile(data, 3), Fixture.logFile(copy, 3));
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      assertThat(log.logEndOffset()).isEqualTo(6);
      assertThat(LossReport.of(log).orElseThrow().missing()).containsExactly(new OffsetRange(1, 3));
    }
  }

  @Test
  void deletedRecordsStayDeletedInAPartitionThatWasMovedAlone() throws IOException {
    try (LogDirectory directory = Fixture.open(data)) {
      append(directory, 9).followLogStartOffset(2);
    }
    String name = Fixture.PARTITION.toString();
    Fixture.copy(data.resolve(name), copy.resolve(name));
    Files.copy(data.resolve("meta.properties"), copy.resolve("meta.properties"));

    Fixture.open(copy).close(); // a start that fails before it opens the log
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      assertThat(log.logStartOffset()).isEqualTo(2);
      log.truncateFullyAndStartAt(0);
      assertThat(Fixture.names(copy)).doesNotContain("start-offset");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"deleted", "emptied", "zeroed"})
  void aJournalThatWasRemovedAfterACrashIsMissed(String how) throws IOException {
    try (LogDirectory directory = LogDirectory.open(Fixture.host(), data, Fixture.withJournal())) {
      PartitionLog log = append(directory, 1);
      // A force that was queued for the new log may cover the next record, without the journal.
      while (!Files.exists(data.resolve(JournalPlace.IN_USE))) {
        Fixture.append(log, batch(1, 10, 0));
        while (log.flushedOffset() < log.logEndOffset()) {
          Thread.onSpinWait();
        }
      }
      Fixture.copy(data, copy);
    }
    try (var journal = Files.newDirectoryStream(copy, "millrace-journal-*")) {
      for (Path file : journal) {
        if (how.equals("deleted")) {
          Files.delete(file);
        } else {
          Files.write(file, new byte[how.equals("zeroed") ? (int) Files.size(file) : 0]);
        }
      }
    }
    assertThat(isDamaged(copy)).isTrue();
    assertThat(isDamaged(data)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCommitMarkerThatAPowerLossMayHaveTakenIsNamed(boolean isLost) throws IOException {
    LogConfig cached = ConfigBuilder.from(Fixture.CONFIG).durability(Durability.REPLICATED).build();
    try (LogDirectory directory = Fixture.open(data)) {
      PartitionLog log = Fixture.openLog(directory, cached);
      Fixture.appendInTransaction(log, 7, 0, 0, 3);
      if (!isLost) {
        Fixture.end(log, 7, 0, true);
      }
      directory.checkpoint();
      Fixture.copy(data, copy);
    }
    for (Path path : List.of(data, copy)) {
      try (LogDirectory directory = Fixture.open(path)) {
        Set<RecoveryCase> cases = Fixture.openLog(directory, cached).damage().cases();
        assertThat(cases.contains(RecoveryCase.MARKER_UNCERTAIN))
            .isEqualTo(isLost && path.equals(copy));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void offsetsAreSkippedAfterAPowerLossHasTakenCommittedRecords(boolean stopsBeforeLeading)
      throws IOException {
    LogConfig cached = ConfigBuilder.from(Fixture.CONFIG).durability(Durability.REPLICATED).build();
    try (LogDirectory directory = Fixture.open(data)) {
      PartitionLog log = Fixture.openLog(directory, cached);
      Fixture.append(log, batch(5, 10, 0));
      log.setHighWatermark(() -> 5);
      directory.checkpoint();
      Fixture.copy(data, copy);
    }
    Files.write(Fixture.logFile(copy, 0), new byte[0]);
    Host host = Fixture.host();
    FaultyDisk disk = new FaultyDisk(host.disk());
    try (LogDirectory directory =
        LogDirectory.open(Fixture.withDisk(host, disk), copy, Fixture.OPTIONS)) {
      PartitionLog log = Fixture.openLog(directory, cached);
      assertThat(log.damage().cases()).contains(RecoveryCase.UNFLUSHED_LOST);
      assertThat(log.damage().lostOffsets()).as("a follower would copy them").isEmpty();
      log.setHighWatermark(() -> 0);
      if (stopsBeforeLeading) {
        log.retainLostOffsets();
      } else {
        disk.isFull = true;
        assertThatThrownBy(() -> log.beginLeading(1, false)).isInstanceOf(IOException.class);
        disk.isFull = false;
      }
    }
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog log = Fixture.openLog(directory, cached);
      log.beginLeading(2, false);
      assertThat(log.logEndOffset()).isGreaterThan(LogRecovery.MAX_SINCE_CHECKPOINT);
      assertThat(log.damage().lostOffsets())
          .containsExactly(new OffsetRange(0, log.logEndOffset()));
    }
  }

  @Test
  void aRestoredFirstSegmentIsServedAgainWithoutWhatWasDeleted() throws IOException {
    try (LogDirectory directory = Fixture.open(data)) {
      append(directory, 9).followLogStartOffset(1);
    }
    Path backup = Files.move(Fixture.logFile(data, 0), copy.resolve("backup"));
    try (LogDirectory directory = Fixture.open(data)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      log.damage().accept();
      assertThat(log.logStartOffset()).isEqualTo(3);
      assertThat(log.damage().lostBeforeStart()).isOne();
    }
    Files.move(backup, Fixture.file(data, 0, LogNames.LOG + LogNames.RESTORED));
    for (int start = 0; start < 2; start++) {
      try (LogDirectory directory = Fixture.open(data)) {
        PartitionLog log = Fixture.openLog(directory, CONFIG);
        assertThat(log.logStartOffset()).isOne();
        assertThat(Fixture.readAll(log, 1, 10_000)).hasSize(8);
        assertThat(log.damage().lostOffsets()).isEmpty();
      }
    }
  }

  @Test
  void aLostEndIsForgottenWhenAFollowerCopiesItAgain() throws IOException {
    try (LogDirectory directory = Fixture.open(data)) {
      append(directory, 9);
    }
    Files.delete(Fixture.logFile(data, 6));
    try (LogDirectory directory = Fixture.open(data)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      assertThat(log.damage().lostOffsets()).isNotEmpty();
      log.truncateTo(log.damage().lostFrom());
      assertThat(log.damage().lostOffsets()).isEmpty();
    }
  }

  @Test
  void aSnapshotFromBeforeTheFirstSegmentOpensNoTransaction() throws IOException {
    try (LogDirectory directory = Fixture.open(data)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      Fixture.appendInTransaction(log, 7, 0, 0, 1);
      for (int i = 0; i < 10; i++) {
        Fixture.append(log, batch(1, 300, i));
        if (i == 4) {
          Fixture.end(log, 7, 0, true);
        }
      }
      log.flush();
      log.noteCommitted(log.logEndOffset());
      Fixture.copy(data, copy);
      log.followLogStartOffset(log.view().segments().active().baseOffset());
      log.reshaping().deleteExpired(0);
    }
    String oldest =
        Fixture.names(copy).stream()
            .filter(name -> name.endsWith(".snapshot"))
            .sorted()
            .findFirst()
            .orElseThrow();
    Path log = data.resolve(Fixture.PARTITION.toString());
    for (String name : Fixture.names(data)) {
      if (name.endsWith(".snapshot")) {
        Files.delete(log.resolve(name));
      }
    }
    Files.copy(copy.resolve(log.getFileName()).resolve(oldest), log.resolve(oldest));
    try (LogDirectory directory = Fixture.open(data)) {
      assertThat(Fixture.openLog(directory, CONFIG).activeProducers())
          .noneMatch(producer -> producer.transactionStartOffset() >= 0);
    }
  }

  @Test
  void aStartLeavesTheHardLinksOfADeletedSegmentAsTheyAre() throws IOException {
    try (LogDirectory directory = Fixture.open(data)) {
      append(directory, 1);
      Fixture.copy(data, copy);
    }
    Path kept = Files.writeString(copy.resolve("kept"), "records");
    Files.createLink(
        Fixture.logFile(copy, 0).resolveSibling(LogNames.file(0, LogNames.LOG + LogNames.DELETED)),
        kept);

    assertThat(isDamaged(copy)).isFalse();
    assertThat(kept).hasContent("records");
  }

  /// It has copied the gap from its leader, and so lists no loss.
  @Test
  void aFollowerTakesRestoredRecordsToo() throws IOException {
    try (LogDirectory directory = Fixture.open(data)) {
      append(directory, 9);
    }
    Path file = Fixture.logFile(data, 3);
    Path restored = file.resolveSibling(file.getFileName() + LogNames.RESTORED);
    Files.move(file, copy.resolve("segment"));
    try (LogDirectory directory = Fixture.open(data)) {
      Fixture.openLog(directory, CONFIG).damage().accept();
    }
    Files.delete(file.resolveSibling(LostOffsets.FILE));
    Files.move(copy.resolve("segment"), restored);

    try (LogDirectory directory = Fixture.open(data)) {
      assertThat(Fixture.readAll(Fixture.openLog(directory, CONFIG), 0, 10_000)).hasSize(9);
    }
    assertThat(restored).doesNotExist();
  }

  @Test
  void aFollowerThatStillHasTheRestoredFirstSegmentServesItAgain() throws IOException {
    try (LogDirectory directory = Fixture.open(data)) {
      PartitionLog log = append(directory, 9);
      log.damage().noteLost(List.of(new OffsetRange(0, 3)));
      log.followLogStartOffset(3);
    }
    Path file = Fixture.logFile(data, 0);
    Files.copy(file, file.resolveSibling(file.getFileName() + LogNames.RESTORED));

    try (LogDirectory directory = Fixture.open(data)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      assertThat(log.logStartOffset()).isZero();
      assertThat(log.damage().lostOffsets()).isEmpty();
    }
  }
}
