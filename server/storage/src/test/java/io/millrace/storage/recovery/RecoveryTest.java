package io.millrace.storage.recovery;

import static io.millrace.storage.Fixture.append;
import static io.millrace.storage.Fixture.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Disk;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.checkpoint.CheckpointedLog;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.Durability;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.AppendOrigin;
import io.millrace.storage.segment.EpochEndOffset;
import io.millrace.storage.segment.LeaderEpochs;
import io.millrace.storage.segment.SegmentState;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each case of [RecoveryCase]. A crash is a copy of the directory while it is in use; the test
/// then damages the copy by hand.
@Tag("slow")
final class RecoveryTest {
  /// Segments of three batches of one record.
  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG)
          .segmentBytes(1200)
          .indexIntervalBytes(10)
          .fileDeleteDelayMs(60_000)
          .build();

  private static final int BATCH_SIZE = batch(1, 300, 0).remaining();

  @TempDir Path temporary;
  private Path copy = Path.of("");

  /// Appends `flushed` batches and takes a checkpoint, then `unflushed` more (of which the
  /// checkpoint knows nothing), and leaves the copy as a crash would.
  private void crashWith(int flushed, int unflushed) throws IOException {
    Path path = temporary.resolve("live");
    copy = temporary.resolve("copy");
    try (LogDirectory directory = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      for (int i = 0; i < flushed; i++) {
        append(log, batch(1, 300, i));
      }
      log.flush();
      directory.checkpoint();
      for (int i = flushed; i < flushed + unflushed; i++) {
        append(log, batch(1, 300, i));
      }
      Fixture.copy(path, copy);
    }
  }

  private void closeWith(int batches) throws IOException {
    copy = temporary.resolve("copy");
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      for (int i = 0; i < batches; i++) {
        append(log, batch(1, 300, i));
      }
    }
  }

  /// Opens the copy, checks the cases and what the log holds, that it can be appended to, and that
  /// the next start finds it healthy.
  private PartitionLog reopen(long start, long end, RecoveryCase... cases) throws IOException {
    return reopen(start, end, List.of(), cases);
  }

  /// The same for a log that lacks the offsets `lost`.
  private PartitionLog reopen(long start, long end, List<Long> lost, RecoveryCase... cases)
      throws IOException {
    PartitionLog recovered;
    try (LogDirectory directory = Fixture.open(copy)) {
      recovered = Fixture.openLog(directory, CONFIG);
      assertThat(recovered.damage().cases()).containsExactlyInAnyOrder(cases);
      assertHolds(recovered, start, end, lost);
      assertThat(recovered.flushedOffset()).isEqualTo(end);
      for (int i = 0; i < 4; i++) {
        assertThat(append(recovered, batch(1, 300, end + i)).baseOffset()).isEqualTo(end + i);
      }
      assertHolds(recovered, start, end + 4, lost);
      if (recovered.damage().isUnresolved()) {
        recovered.damage().accept();
      }
    }
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog again = Fixture.openLog(directory, CONFIG);
      assertThat(again.damage().cases()).containsExactly(RecoveryCase.CLEAN);
      assertHolds(again, start, end + 4, lost);
    }
    return recovered;
  }

  private static void assertHolds(PartitionLog log, long start, long end) throws IOException {
    assertHolds(log, start, end, List.of());
  }

  /// A read of a lost offset returns the next existing one.
  private static void assertHolds(PartitionLog log, long start, long end, List<Long> lost)
      throws IOException {
    assertThat(log.logStartOffset()).isEqualTo(start);
    assertThat(log.logEndOffset()).isEqualTo(end);
    List<Fixture.Stored> all = Fixture.readAll(log, start, 1 << 20);
    assertThat(all).hasSize((int) (end - start) - lost.size());
    for (long offset = start; offset < end; offset++) {
      long next = offset;
      while (lost.contains(next)) {
        next++;
      }
      assertThat(Fixture.read(log, offset, 1, end).getFirst().baseOffset()).isEqualTo(next);
      assertThat(log.offsetForTimestamp(offset, end).orThrow().orElseThrow().offset())
          .isEqualTo(next);
    }
    if (end > start) {
      assertThat(log.offsetOfMaxTimestamp().orThrow().orElseThrow().offset()).isEqualTo(end - 1);
    }
  }

  private void change(Path file, long position, int value) throws IOException {
    try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
      opened.seek(position);
      opened.write(value);
    }
  }

  private void setSize(Path file, long size) throws IOException {
    try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
      opened.setLength(size);
    }
  }

  private Path log(long baseOffset) {
    return Fixture.logFile(copy, baseOffset);
  }

  private List<String> quarantined() {
    return Fixture.names(copy).stream().filter(name -> name.contains(".quarantined")).toList();
  }

  @Test
  void clean() throws IOException {
    closeWith(7);
    reopen(0, 7, RecoveryCase.CLEAN);
  }

  @Test
  void endsWhereItWasFlushed() throws IOException {
    crashWith(7, 0);
    reopen(0, 7, RecoveryCase.ENDS_AT_FLUSHED);
  }

  @Test
  void validTailInTheSameSegment() throws IOException {
    crashWith(7, 1);
    reopen(0, 8, RecoveryCase.VALID_TAIL);
  }

  @Test
  void validTailOverSeveralSegments() throws IOException {
    crashWith(7, 10);
    reopen(0, 17, RecoveryCase.VALID_TAIL);
  }

  @Test
  void tornTailIsCutOff() throws IOException {
    crashWith(7, 2);
    setSize(log(6), 3L * BATCH_SIZE - 1);
    reopen(0, 8, RecoveryCase.VALID_TAIL, RecoveryCase.TORN_TAIL);
    assertThat(quarantined()).isEmpty();
  }

  @Test
  void tornTailThatLacksASectorIsCutOff() throws IOException {
    crashWith(7, 2);
    setSize(log(6), 3L * BATCH_SIZE / 512 * 512);
    setSize(log(6), 3L * BATCH_SIZE);
    reopen(0, 8, RecoveryCase.VALID_TAIL, RecoveryCase.TORN_TAIL);
  }

  @Test
  void tornTailBeforeAnEmptySegmentIsCutOff() throws IOException {
    crashWith(7, 2);
    setSize(log(6), 3L * BATCH_SIZE - 1);
    Files.createFile(log(9));
    reopen(0, 8, RecoveryCase.VALID_TAIL, RecoveryCase.TORN_TAIL);
  }

  @Test
  void zerosAreCutOff() throws IOException {
    crashWith(7, 1);
    setSize(log(6), 2L * BATCH_SIZE + 5000);
    reopen(0, 8, RecoveryCase.VALID_TAIL, RecoveryCase.ZERO_TAIL);
  }

  @Test
  void zerosRightBehindTheFlushedPointAreCutOff() throws IOException {
    crashWith(7, 0);
    setSize(log(6), BATCH_SIZE + 5000);
    reopen(0, 7, RecoveryCase.ZERO_TAIL);
  }

  @Test
  void shorterThanFlushedIsSetAside() throws IOException {
    crashWith(8, 1);
    setSize(log(6), 2L * BATCH_SIZE - 1);
    reopen(0, 7, RecoveryCase.DAMAGED_BELOW_FLUSHED);
    assertThat(quarantined()).contains("00000000000000000006.log.quarantined");
  }

  @Test
  void damageBeforeValidBatchesIsSetAside() throws IOException {
    crashWith(7, 5);
    change(log(6), 2L * BATCH_SIZE - 10, 99);
    reopen(0, 12, List.of(7L), RecoveryCase.DAMAGED_BEFORE_VALID, RecoveryCase.VALID_TAIL);
    assertThat(quarantined())
        .contains("00000000000000000006.log.quarantined")
        .noneMatch(name -> name.startsWith("00000000000000000009"));
  }

  @Test
  void damageBeforeAValidBatchOfTheSameSegmentIsSetAside() throws IOException {
    crashWith(7, 2);
    change(log(6), BATCH_SIZE + 8, 99);
    reopen(0, 9, List.of(7L), RecoveryCase.DAMAGED_BEFORE_VALID);
    assertThat(quarantined()).contains("00000000000000000006.log.quarantined");
  }

  /// The checkpoint still knows the longer log.
  @Test
  void aLogThatWasBeingCutIsNotTakenForDamaged() throws IOException {
    crashWith(5, 0);
    setSize(log(3), BATCH_SIZE);
    Files.createFile(copy.resolve(Fixture.PARTITION.toString()).resolve(LogNames.BEING_TRUNCATED));
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      assertThat(log.damage().isUnresolved()).isFalse();
      assertHolds(log, 0, 4);
      Path again = copy.resolveSibling("again");
      Fixture.copy(copy, again);
      try (LogDirectory afterAnotherCrash = Fixture.open(again)) {
        assertThat(Fixture.openLog(afterAnotherCrash, CONFIG).damage().isUnresolved()).isFalse();
      }
      log.truncateTo(2);
      assertThat(Fixture.names(copy)).doesNotContain(LogNames.BEING_TRUNCATED);
    }
  }

  /// A log that is shorter now, and looks complete.
  @Test
  void damageIsNotForgottenByAnotherCrash() throws IOException {
    crashWith(5, 0);
    setSize(log(3), 10);
    Path again = temporary.resolve("again");
    try (LogDirectory directory = Fixture.open(copy)) {
      Fixture.openLog(directory, CONFIG);
      directory.checkpoint();
      Fixture.copy(copy, again);
    }
    try (LogDirectory directory = Fixture.open(again)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      assertThat(log.damage().isUnresolved()).isTrue();
      log.damage().accept();
    }
    try (LogDirectory directory = Fixture.open(again)) {
      assertThat(Fixture.openLog(directory, CONFIG).damage().isUnresolved()).isFalse();
    }
  }

  @Test
  void recordsAfterASalvageSurviveAnotherCrash() throws IOException {
    crashWith(8, 0);
    setSize(log(6), 2L * BATCH_SIZE - 1);
    Path again = temporary.resolve("again");
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      log.damage().accept();
      // The size in the old checkpoint lies within this batch.
      append(log, batch(2, 200, 7));
      log.flush();
      Fixture.copy(copy, again);
    }
    try (LogDirectory directory = Fixture.open(again)) {
      assertThat(Fixture.openLog(directory, CONFIG).logEndOffset()).isEqualTo(9);
    }
  }

  @Test
  void nothingIsOverwrittenByASecondQuarantine() throws IOException {
    crashWith(7, 5);
    Files.writeString(
        copy.resolve("orders-3").resolve("00000000000000000006.log.quarantined"), "earlier");
    change(log(6), 2L * BATCH_SIZE - 10, 99);
    reopen(0, 12, List.of(7L), RecoveryCase.DAMAGED_BEFORE_VALID, RecoveryCase.VALID_TAIL);
    assertThat(quarantined()).contains("00000000000000000006.log.quarantined.1");
    assertThat(copy.resolve("orders-3").resolve("00000000000000000006.log.quarantined"))
        .hasContent("earlier");
  }

  @Test
  void missingSegment() throws IOException {
    crashWith(11, 0);
    Files.delete(log(3));
    reopen(
        0, 11, List.of(3L, 4L, 5L), RecoveryCase.SEGMENT_MISSING, RecoveryCase.LEFTOVERS_REMOVED);
    assertThat(quarantined()).isEmpty();
  }

  @Test
  void shortSealedSegment() throws IOException {
    crashWith(11, 0);
    setSize(log(3), 2L * BATCH_SIZE + 7);
    reopen(0, 11, List.of(5L), RecoveryCase.SEGMENT_MISSING);
  }

  @Test
  void missingFirstSegmentIsRetentionIfItWasDeleted() throws IOException {
    crashWith(11, 0);
    Files.move(log(0), log(0).resolveSibling(log(0).getFileName() + LogNames.DELETED));
    reopen(3, 11, RecoveryCase.LEFTOVERS_REMOVED);
  }

  @Test
  void missingFirstSegmentIsDamageOtherwise() throws IOException {
    crashWith(11, 0);
    Files.delete(log(0));
    reopen(3, 11, RecoveryCase.BEGINNING_MISSING, RecoveryCase.LEFTOVERS_REMOVED);
  }

  @Test
  void longSealedSegment() throws IOException {
    crashWith(11, 0);
    setSize(log(3), 3L * BATCH_SIZE + 7);
    reopen(0, 11, RecoveryCase.SEALED_SEGMENT_LONGER);
  }

  @Test
  void allSegmentsMissing() throws IOException {
    crashWith(11, 0);
    for (long base = 0; base < 12; base += 3) {
      Files.delete(log(base));
    }
    // The records after the checkpoint are unknown.
    long next = 11 + LogRecovery.MAX_SINCE_CHECKPOINT;
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      assertThat(log.damage().cases())
          .containsExactlyInAnyOrder(
              RecoveryCase.ALL_SEGMENTS_MISSING, RecoveryCase.LEFTOVERS_REMOVED);
      assertThat(append(log, batch(1, 300, 0)).baseOffset()).isEqualTo(next);
      assertThat(Fixture.readAll(log, next, 1 << 20)).hasSize(1);
    }
  }

  /// A log whose records were never flushed here ends at 0 in the checkpoint. It was not empty.
  @Test
  void allSegmentsMissingThatWereNeverFlushed() throws IOException {
    crashWith(7, 0);
    Disk disk = Fixture.host().disk();
    DirectoryCheckpoint.Content last = DirectoryCheckpoint.read(disk, copy).orElseThrow();
    CheckpointedLog unflushed =
        new CheckpointedLog(
            Fixture.PARTITION,
            Fixture.TOPIC_ID,
            false,
            new CheckpointedLog.Offsets(0, 0, 7),
            false,
            -1,
            List.of(SegmentState.unread(0, 1, 0)),
            LeaderEpochs.NONE);
    DirectoryCheckpoint.write(disk, copy, last.generation() + 1, List.of(unflushed));
    for (long base = 0; base < 7; base += 3) {
      Files.delete(log(base));
    }
    try (LogDirectory directory = Fixture.open(copy)) {
      assertThat(Fixture.openLog(directory, CONFIG).damage().cases())
          .contains(RecoveryCase.ALL_SEGMENTS_MISSING);
    }
  }

  @Test
  void missingShortAndWrongIndexesAreRebuilt() throws IOException {
    crashWith(11, 0);
    Files.delete(Fixture.file(copy, 3, LogNames.OFFSET_INDEX));
    reopen(0, 11, RecoveryCase.INDEX_REBUILT);
  }

  @Test
  void shortTimeIndexIsRebuilt() throws IOException {
    crashWith(11, 0);
    setSize(Fixture.file(copy, 0, LogNames.TIME_INDEX), 13);
    reopen(0, 11, RecoveryCase.INDEX_REBUILT);
  }

  @Test
  void damagedIndexOfTheLastSegmentIsRebuilt() throws IOException {
    crashWith(11, 0);
    Path index = Fixture.file(copy, 9, LogNames.OFFSET_INDEX);
    change(index, Files.size(index) - 2, 0x7f);
    reopen(0, 11, RecoveryCase.INDEX_REBUILT);
  }

  @Test
  void zeroedIndexOfTheLastSegmentIsRebuilt() throws IOException {
    crashWith(11, 0);
    Path index = Fixture.file(copy, 9, LogNames.OFFSET_INDEX);
    Files.write(index, new byte[(int) Files.size(index)]);
    reopen(0, 11, RecoveryCase.INDEX_REBUILT);
  }

  @Test
  void indexEntriesBeyondTheFlushedPointAreDropped() throws IOException {
    crashWith(11, 0);
    Path index = Fixture.file(copy, 9, LogNames.OFFSET_INDEX);
    setSize(index, Files.size(index) + 80);
    reopen(0, 11, RecoveryCase.ENDS_AT_FLUSHED);
  }

  @Test
  void indexThatTurnsOutWrongAtALookUpIsRebuilt() throws IOException {
    closeWith(11);
    Path index = Fixture.file(copy, 3, LogNames.OFFSET_INDEX);
    change(index, 7, 13);
    change(index, 15, 14);
    reopen(0, 11, RecoveryCase.CLEAN);
    closeAndDeleteIndexes();
    // The indexes of the last segment are checked even after a clean shutdown: they were not
    // forced.
    reopen(0, 15, RecoveryCase.INDEX_REBUILT);
  }

  @Test
  void indexThatTurnsOutWrongWhenTheLogIsCutIsRebuilt() throws IOException {
    closeWith(11);
    Path index = Fixture.file(copy, 3, LogNames.OFFSET_INDEX);
    change(index, 7, 13);
    change(index, 15, 14);
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      log.truncateTo(5);
      assertHolds(log, 0, 5);
      assertThat(directory.isFailed()).isFalse();
    }
  }

  private void closeAndDeleteIndexes() throws IOException {
    for (String name : Fixture.names(copy)) {
      if (name.endsWith("index")) {
        Files.delete(copy.resolve("orders-3").resolve(name));
      }
    }
  }

  @Test
  void leftoversAreRemoved() throws IOException {
    crashWith(7, 0);
    for (String name :
        List.of(
            "00000000000000000000.log.deleted",
            "00000000000000000000.log.cleaned",
            "leader-epoch-checkpoint.tmp",
            "00000000000000000099.index")) {
      Files.writeString(copy.resolve("orders-3").resolve(name), "x");
    }
    reopen(0, 7, RecoveryCase.LEFTOVERS_REMOVED);
    assertThat(Fixture.names(copy)).noneMatch(name -> name.endsWith(".deleted"));
    assertThat(Fixture.names(copy)).noneMatch(name -> name.endsWith(".cleaned"));
  }

  @Test
  void swapFilesAreSetAside() throws IOException {
    crashWith(7, 0);
    Files.writeString(copy.resolve("orders-3").resolve("00000000000000000000.log.swap"), "x");
    reopen(0, 7, RecoveryCase.SWAP_SET_ASIDE);
    assertThat(quarantined()).containsExactly("00000000000000000000.log.swap.quarantined");
  }

  @Test
  void damagedCheckpointMeansThatEverythingIsRead() throws IOException {
    crashWith(7, 3);
    change(copy.resolve(DirectoryCheckpoint.FILE), 30, 0x55);
    reopen(0, 10, RecoveryCase.NO_CHECKPOINT, RecoveryCase.VALID_TAIL);
  }

  @Test
  void aDamagedCheckpointDoesNotBringDeletedRecordsBack() throws IOException {
    Path path = temporary.resolve("live");
    copy = temporary.resolve("copy");
    try (LogDirectory directory = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      for (int i = 0; i < 3; i++) {
        append(log, batch(1, 300, i));
      }
      log.flush();
      log.advanceLogStartOffset(2);
      Fixture.copy(path, copy);
    }
    change(copy.resolve(DirectoryCheckpoint.FILE), 30, 0x55);
    reopen(2, 3, RecoveryCase.NO_CHECKPOINT, RecoveryCase.VALID_TAIL);
  }

  @Test
  void tornTailWithoutACheckpoint() throws IOException {
    crashWith(7, 4);
    Files.delete(copy.resolve(DirectoryCheckpoint.FILE));
    setSize(log(9), 2L * BATCH_SIZE - 1);
    reopen(0, 10, RecoveryCase.NO_CHECKPOINT, RecoveryCase.VALID_TAIL, RecoveryCase.TORN_TAIL);
  }

  /// No checksum covers the epoch of a batch.
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 77})
  void aDamagedEpochIsNoneWithoutACheckpoint(int epoch) throws IOException {
    Path path = temporary.resolve("live");
    copy = temporary.resolve("copy");
    try (LogDirectory directory = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      for (int i = 0; i < 6; i++) {
        log.append(batch(1, 300, i), i / 2 + 1, AppendOrigin.CLIENT);
      }
      log.flush();
      Fixture.copy(path, copy);
    }
    change(log(3), 15, epoch); // of offset 3, in epoch 2
    try (LogDirectory directory = Fixture.open(copy)) {
      LeaderEpochs epochs = Fixture.openLog(directory, CONFIG).view().epochs();
      assertThat(epochs.entries())
          .containsExactly(
              new LeaderEpochs.Entry(1, 0),
              new LeaderEpochs.Entry(2, 2),
              new LeaderEpochs.Entry(3, 4));
    }
  }

  /// A replica that lost the end of a segment must not claim to have it because the next segment
  /// file exists.
  @Test
  void anEmptySegmentBehindALostEndWithoutACheckpoint() throws IOException {
    crashWith(7, 5);
    Files.delete(copy.resolve(DirectoryCheckpoint.FILE));
    setSize(log(9), 2L * BATCH_SIZE);
    Files.write(log(12), new byte[0]);
    reopen(0, 11, RecoveryCase.NO_CHECKPOINT, RecoveryCase.VALID_TAIL, RecoveryCase.TORN_TAIL);
  }

  /// A power loss may lose only the earlier part of the last writes.
  @Test
  void aLostEndBeforeALaterSegmentWithoutACheckpoint() throws IOException {
    crashWith(7, 5);
    Files.delete(copy.resolve(DirectoryCheckpoint.FILE));
    setSize(log(6), 2L * BATCH_SIZE);
    reopen(
        0,
        12,
        List.of(8L),
        RecoveryCase.NO_CHECKPOINT,
        RecoveryCase.VALID_TAIL,
        RecoveryCase.SEGMENT_MISSING);
    Files.delete(copy.resolve(DirectoryCheckpoint.FILE));
    try (LogDirectory directory = Fixture.open(copy)) {
      assertThat(Fixture.openLog(directory, CONFIG).damage().isUnresolved()).as("known").isFalse();
    }
  }

  @Test
  void damageWithoutACheckpoint() throws IOException {
    crashWith(7, 4);
    Files.delete(copy.resolve(DirectoryCheckpoint.FILE));
    change(log(3), 2L * BATCH_SIZE - 1, 99);
    reopen(
        0,
        11,
        List.of(4L),
        RecoveryCase.NO_CHECKPOINT,
        RecoveryCase.VALID_TAIL,
        RecoveryCase.DAMAGED_BEFORE_VALID);
  }

  @Test
  void startBeyondTheEnd() throws IOException {
    Path path = temporary.resolve("live");
    copy = temporary.resolve("copy");
    LogConfig replicated = ConfigBuilder.from(CONFIG).durability(Durability.REPLICATED).build();
    try (LogDirectory directory = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(directory, replicated);
      append(log, batch(1, 300, 0));
      log.flush();
      append(log, batch(1, 300, 1));
      log.advanceLogStartOffset(2);
      Fixture.copy(path, copy);
    }
    setSize(log(0), BATCH_SIZE);
    reopen(2, 2, RecoveryCase.START_BEYOND_END);
  }

  /// Otherwise its leader would take the log's last known epoch for that of the records before its
  /// start, and conclude that the two logs diverge.
  @Test
  void aLogThatLostAllUpToItsStartKnowsNoEpoch() throws IOException {
    Path path = temporary.resolve("live");
    copy = temporary.resolve("copy");
    LogConfig replicated = ConfigBuilder.from(CONFIG).durability(Durability.REPLICATED).build();
    try (LogDirectory directory = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(directory, replicated);
      log.append(batch(1, 300, 0), 3, AppendOrigin.CLIENT);
      log.flush();
      log.append(batch(1, 300, 1), 4, AppendOrigin.CLIENT);
      log.append(batch(1, 300, 2), 5, AppendOrigin.CLIENT);
      log.advanceLogStartOffset(3);
      Fixture.copy(path, copy);
    }
    setSize(log(0), 2L * BATCH_SIZE);
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      assertThat(log.logStartOffset()).isEqualTo(3);
      assertThat(log.latestEpoch()).isEqualTo(-1);
    }
  }

  @Test
  void aLogThatRetentionEmptiedAfterItsCheckpointKnowsNoEpoch() throws IOException {
    Path path = temporary.resolve("live");
    copy = temporary.resolve("copy");
    try (LogDirectory directory = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      log.append(batch(1, 300, 0), 3, AppendOrigin.CLIENT);
      log.flush();
      directory.checkpoint();
      log.append(batch(1, 300, 1), 4, AppendOrigin.CLIENT);
      log.flush();
      log.updateConfig(ConfigBuilder.from(CONFIG).retentionMs(1).build());
      assertThat(log.reshaping().deleteExpired(1_000)).isOne();
      Fixture.copy(path, copy);
    }
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      assertThat(log.logStartOffset()).isEqualTo(2);
      assertThat(log.latestEpoch()).isEqualTo(-1);
    }
  }

  @Test
  void epochsAreCollectedFromTheTail() throws IOException {
    Path path = temporary.resolve("live");
    copy = temporary.resolve("copy");
    try (LogDirectory directory = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      log.append(batch(1, 300, 0), 1, AppendOrigin.CLIENT);
      log.flush();
      directory.checkpoint();
      log.append(batch(1, 300, 1), 2, AppendOrigin.CLIENT);
      log.append(batch(1, 300, 2), 5, AppendOrigin.CLIENT);
      Fixture.copy(path, copy);
    }
    setSize(log(0), 3L * BATCH_SIZE - 1);
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      assertThat(log.latestEpoch()).isEqualTo(2);
      assertThat(log.endOffsetForEpoch(1)).isEqualTo(new EpochEndOffset(1, 1));
    }
  }

  /// An epoch that began with a leader election, and never got a record.
  @Test
  void anEpochWithoutRecordsIsForgotten() throws IOException {
    Path path = temporary.resolve("live");
    copy = temporary.resolve("copy");
    try (LogDirectory directory = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      log.append(batch(1, 300, 0), 5, AppendOrigin.CLIENT);
      log.flush();
      log.beginLeading(6, false);
      directory.checkpoint();
      log.endLeading(6);
      log.truncateTo(1);
      // The next leader sends offset 1 of leader epoch 5.
      ByteBuffer older = batch(1, 300, 1).putLong(0, 1).putInt(12, 5);
      log.append(older, 0, AppendOrigin.REPLICATION);
      Fixture.copy(path, copy);
    }
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      assertThat(log.logEndOffset()).isEqualTo(2);
      assertThat(log.latestEpoch()).isEqualTo(5);
    }
  }

  /// The last checkpoint still has the one that was deleted.
  @Test
  void aLogThatWasMadeAnewIsNotTakenForTheOneBefore() throws IOException {
    Path path = temporary.resolve("live");
    copy = temporary.resolve("copy");
    Uuid second = new Uuid(1, 2);
    Uuid third = new Uuid(3, 4);
    try (LogDirectory directory = Fixture.open(path)) {
      append(Fixture.openLog(directory, CONFIG), batch(1, 300, 0));
      directory.checkpoint();
      directory.deleteLog(Fixture.PARTITION);
      append(directory.openLog(Fixture.PARTITION, second, CONFIG), batch(2, 300, 0));
      Fixture.copy(path, copy);
    }
    Path later = temporary.resolve("later");
    try (LogDirectory directory = Fixture.open(copy)) {
      assertThat(directory.openLog(Fixture.PARTITION, second, CONFIG).logEndOffset()).isEqualTo(2);
    }
    try (LogDirectory directory = Fixture.open(copy)) {
      append(directory.openLog(Fixture.PARTITION, third, CONFIG), batch(3, 300, 0));
      Fixture.copy(copy, later);
    }
    try (LogDirectory directory = Fixture.open(later)) {
      assertThat(directory.openLog(Fixture.PARTITION, third, CONFIG).logEndOffset())
          .as("the one before was set aside, not deleted")
          .isEqualTo(3);
    }
  }

  @Test
  void logsThatWereNotOpenedKeepTheirState() throws IOException {
    copy = temporary.resolve("copy");
    TopicPartition other = new TopicPartition("orders", 4);
    try (LogDirectory directory = Fixture.open(copy)) {
      append(Fixture.openLog(directory, CONFIG), batch(1, 300, 0));
      append(directory.openLog(other, Fixture.TOPIC_ID, CONFIG), batch(2, 300, 0));
    }
    try (LogDirectory directory = Fixture.open(copy)) {
      append(Fixture.openLog(directory, CONFIG), batch(1, 300, 0));
    }
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog log = directory.openLog(other, Fixture.TOPIC_ID, CONFIG);
      assertThat(log.damage().cases()).containsExactly(RecoveryCase.CLEAN);
      assertThat(log.logEndOffset()).isEqualTo(2);
    }
  }
}
