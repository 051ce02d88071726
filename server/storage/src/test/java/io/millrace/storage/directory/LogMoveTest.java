package io.millrace.storage.directory;

import static io.millrace.storage.Fixture.PARTITION;
import static io.millrace.storage.Fixture.append;
import static io.millrace.storage.Fixture.appendInTransaction;
import static io.millrace.storage.Fixture.batch;
import static io.millrace.storage.Fixture.end;
import static io.millrace.storage.Fixture.ofProducer;
import static io.millrace.storage.Fixture.readAll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.protocol.Uuid;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.FaultyDisk;
import io.millrace.storage.Fixture;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.directory.LogDirectories.Home;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.CompactionHolds;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.AbortedTransaction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Moves of a log between two directories of a node.
final class LogMoveTest {
  private static final LogConfig SMALL_SEGMENTS =
      ConfigBuilder.from(Fixture.CONFIG).segmentBytes(2_000).build();

  @TempDir Path root;
  private final FaultyDisk disk = new FaultyDisk(Fixture.host().disk());
  private final Host host = Fixture.withDisk(Fixture.host(), disk);
  private LogDirectories directories;
  private LogDirectory first;
  private LogDirectory second;

  @BeforeEach
  void open() throws IOException {
    Path one = root.resolve("first");
    directories =
        LogDirectories.open(host, one, List.of(one, root.resolve("second")), Fixture.OPTIONS);
    first = directories.opened().getFirst();
    second = directories.opened().getLast();
  }

  @AfterEach
  void close() throws IOException {
    directories.close();
  }

  private void reopen() throws IOException {
    close();
    open();
  }

  /// As after a kill: nothing is closed cleanly.
  private void reopenAfterCrash() throws IOException {
    Path copy = root.resolve("copy");
    Fixture.copy(root.resolve("first"), copy.resolve("first"));
    Fixture.copy(root.resolve("second"), copy.resolve("second"));
    close();
    root = copy;
    open();
  }

  private static List<String> names(LogDirectory directory) throws IOException {
    try (var files = Files.list(directory.path())) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.startsWith(PARTITION.topic()) && !name.endsWith("-delete"))
          .toList();
    }
  }

  @Test
  void aMoveEndsWithoutRoomForACheckpoint() throws IOException {
    PartitionLog log = Fixture.openLog(first, SMALL_SEGMENTS);
    append(log, batch(5, 100, 1));
    LogMove move = LogMove.begin(log, first, second);
    disk.hasRoomFor = path -> !path.toString().contains(DirectoryCheckpoint.FILE);
    PartitionLog moved = finish(move);
    assertThat(moved.logEndOffset()).isEqualTo(5);
    assertThat(directories.log(PARTITION)).containsSame(moved);
  }

  @Test
  void theLogStaysIfItsTargetFailsAtTheVeryEnd() throws IOException {
    PartitionLog log = Fixture.openLog(first, SMALL_SEGMENTS);
    append(log, batch(5, 100, 1));
    log.flush();
    LogMove move = LogMove.begin(log, first, second);
    disk.hasRoomFor =
        path -> {
          disk.failsForce |= path.toString().contains(DirectoryCheckpoint.FILE);
          return true;
        };

    assertThatThrownBy(() -> finish(move)).isInstanceOf(IOException.class);

    disk.hasRoomFor = _ -> true;
    disk.failsForce = false;
    assertThat(directories.log(PARTITION)).containsSame(log);
    assertThat(names(first)).contains(PARTITION.toString());
  }

  /// Otherwise the next start would resume the move.
  @Test
  void aMoveThatFindsNoRoomLeavesNothing() throws IOException {
    PartitionLog log = Fixture.openLog(first, SMALL_SEGMENTS);
    disk.hasRoomFor = path -> !path.toString().endsWith(".log");
    assertThatThrownBy(() -> LogMove.begin(log, first, second))
        .isInstanceOf(DiskFullException.class);
    assertThat(names(second)).isEmpty();
  }

  @Test
  void theCopyHasEverythingThatTheLogHad() throws IOException {
    PartitionLog log = Fixture.openLog(first, SMALL_SEGMENTS);
    log.setHighWatermark(() -> 30);
    for (int i = 0; i < 20; i++) {
      append(log, batch(5, 100, 1_000 + i));
    }
    LogMove move = LogMove.begin(log, first, second);
    assertThat(second.futureLogs()).hasSize(1);
    while (move.copy(1_000) > 0) {
      // The move continues with the next batches.
    }
    append(log, ofProducer(7, 0, 0, 3));
    appendInTransaction(log, 8, 0, 0, 2);
    end(log, 8, 0, false);
    appendInTransaction(log, 9, 0, 0, 2);
    List<Fixture.Stored> before = readAll(log, 0, 10_000);
    List<AbortedTransaction> aborted = log.abortedTransactions(0, Long.MAX_VALUE).orThrow();
    assertThat(aborted).hasSize(1);
    long unstable = log.firstUnstableOffset();

    PartitionLog moved = finish(move);

    assertThat(readAll(moved, 0, 10_000)).isEqualTo(before);
    assertThat(directories.directoryOf(moved)).isSameAs(second);
    assertThat(moved.checkpointedHighWatermark()).isEqualTo(30);
    assertThat(moved.abortedTransactions(0, Long.MAX_VALUE).orThrow()).isEqualTo(aborted);
    assertThat(moved.firstUnstableOffset()).isEqualTo(unstable);
    assertThat(append(moved, ofProducer(7, 0, 0, 3)).duplicate()).isTrue();
    assertThat(names(first)).isEmpty();
    assertThat(names(second)).containsExactly(PARTITION.toString());
    assertThat(directories.log(PARTITION)).containsSame(moved);
    assertThat(second.futureLogs()).isEmpty();
    reopen();
    assertThat(readAll(Fixture.openLog(second, SMALL_SEGMENTS), 0, 10_000)).isEqualTo(before);
  }

  /// The second start is in the middle of a batch.
  @ParameterizedTest
  @ValueSource(longs = {3, 5})
  void theCopyKnowsTheProducersOfDeletedBatches(long start) throws IOException {
    PartitionLog log = Fixture.openLog(first, SMALL_SEGMENTS);
    append(log, ofProducer(7, 0, 0, 3));
    append(log, batch(5, 100, 1_000));
    log.advanceLogStartOffset(start);

    PartitionLog moved = finish(LogMove.begin(log, first, second));

    assertThat(append(moved, ofProducer(7, 0, 0, 3)).duplicate()).isTrue();
    reopenAfterCrash();
    assertThat(append(Fixture.openLog(second, SMALL_SEGMENTS), ofProducer(7, 0, 0, 3)).duplicate())
        .isTrue();
  }

  @Test
  void whatIsTakenAwayMeanwhileIsNotInTheCopy() throws IOException {
    PartitionLog log = Fixture.openLog(first, SMALL_SEGMENTS);
    for (int i = 0; i < 10; i++) {
      append(log, batch(5, 100, 1_000 + i));
    }
    LogMove move = LogMove.begin(log, first, second);
    move.copy(Integer.MAX_VALUE);
    log.truncateTo(20);
    append(log, batch(4, 50, 9_000));
    move.copy(1_000);
    // In the middle of a batch.
    log.advanceLogStartOffset(12);
    List<Fixture.Stored> before = readAll(log, 12, 10_000);

    PartitionLog moved = finish(move);

    assertThat(moved.logStartOffset()).isEqualTo(12);
    assertThat(moved.logEndOffset()).isEqualTo(24);
    assertThat(readAll(moved, 12, 10_000)).isEqualTo(before);
  }

  @Test
  void aLogThatStartsInTheMiddleOfABatchIsMoved() throws IOException {
    PartitionLog log = Fixture.openLog(first, SMALL_SEGMENTS);
    append(log, batch(5, 100, 1_000));
    append(log, batch(5, 100, 1_000));
    log.advanceLogStartOffset(7);
    PartitionLog moved = finish(LogMove.begin(log, first, second));
    assertThat(moved.logStartOffset()).isEqualTo(7);
    assertThat(readAll(moved, 7, 10_000)).hasSize(1);
  }

  @Test
  void aMoveThatIsGivenUpLeavesNothing() throws IOException {
    PartitionLog log = Fixture.openLog(first, SMALL_SEGMENTS);
    append(log, batch(5, 100, 1_000));
    LogMove move = LogMove.begin(log, first, second);
    move.copy(1_000);
    move.cancel();
    assertThat(second.futureLogs()).isEmpty();
    append(log, batch(5, 100, 1_000));
    reopen();
    assertThat(names(second)).isEmpty();
    assertThat(directories.unfinishedMoves()).isEmpty();
    assertThat(Fixture.openLog(first, SMALL_SEGMENTS).logEndOffset()).isEqualTo(10);
  }

  @Test
  void afterACrashTheOldLogCountsAndTheMoveIsKnown() throws IOException {
    PartitionLog log = Fixture.openLog(first, SMALL_SEGMENTS);
    append(log, batch(5, 100, 1_000));
    LogMove.begin(log, first, second).copy(1_000);
    Uuid target = second.directoryId();
    reopenAfterCrash();
    assertThat(directories.unfinishedMoves()).containsOnlyKeys(PARTITION);
    assertThat(directories.homeOf(PARTITION, Uuid.ZERO, target))
        .as("the controller was told already")
        .isEqualTo(new Home.Elsewhere(first.directoryId()));
    PartitionLog again = Fixture.openLog(first, SMALL_SEGMENTS);
    assertThat(finish(LogMove.begin(again, first, second)).logEndOffset()).isEqualTo(5);
    assertThat(names(first)).isEmpty();
    assertThat(names(second)).containsExactly(PARTITION.toString());
  }

  /// The checkpoint of the original directory still has the log's old state.
  @Test
  void aLogThatIsMovedThereAndBackIsWholeAfterACrash() throws IOException {
    PartitionLog log = Fixture.openLog(first, SMALL_SEGMENTS);
    for (int i = 0; i < 60; i++) {
      append(log, batch(1, 100, 1_000 + i));
    }
    log.flush();
    first.checkpoint();
    PartitionLog there = finish(LogMove.begin(log, first, second));
    there.advanceLogStartOffset(50);
    assertThat(there.reshaping().deleteExpired(0)).isPositive();
    PartitionLog back = finish(LogMove.begin(there, second, first));
    assertThat(back.logEndOffset()).isEqualTo(60);
    reopenAfterCrash();
    PartitionLog again = Fixture.openLog(first, SMALL_SEGMENTS);
    assertThat(again.damage().isUnresolved()).isFalse();
    assertThat(again.logStartOffset()).isEqualTo(50);
    assertThat(again.logEndOffset()).isEqualTo(60);
  }

  @Test
  void aLogWhoseSourceIsGoneIsNotTakenForNew() throws IOException {
    PartitionLog log = Fixture.openLog(first, SMALL_SEGMENTS);
    append(log, batch(5, 100, 1_000));
    LogMove.begin(log, first, second).copy(1_000);
    Uuid target = second.directoryId();
    first.deleteLog(PARTITION);
    reopenAfterCrash();
    assertThat(directories.homeOf(PARTITION, Uuid.ZERO, target))
        .isInstanceOfSatisfying(
            Home.Elsewhere.class,
            lost -> assertThat(directories.onlineIds()).doesNotContain(lost.directoryId()));
    assertThat(directories.homeOf(PARTITION, Uuid.ZERO, new Uuid(0, 1)))
        .isInstanceOf(Home.Elsewhere.class);
    assertThat(directories.homeOf(PARTITION, Uuid.ZERO, target)).isEqualTo(new Home.Here(second));
  }

  /// The node starts with only the target directory of the move.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLogWhoseSourceCannotBeOpenedIsNotTakenForNew(boolean isCancelledLate) throws IOException {
    PartitionLog log = Fixture.openLog(second, SMALL_SEGMENTS);
    append(log, batch(5, 100, 1_000));
    LogMove move = LogMove.begin(log, second, first);
    move.copy(1_000);
    if (isCancelledLate) {
      move.flush();
      move.cancel();
    }
    Uuid target = first.directoryId();
    close();
    // A file in its place stands for a disk that does not respond.
    Files.move(root.resolve("second"), root.resolve("kept"));
    Files.createFile(root.resolve("second"));
    open();
    assertThat(directories.opened()).hasSize(1);
    assertThat(directories.homeOf(PARTITION, log.topicId(), target))
        .isEqualTo(new Home.Elsewhere(LogDirectories.ABSENT));
  }

  @Test
  void tombstonesStayUntilTheCopyHasThem() throws IOException {
    PartitionLog log = Fixture.openLog(first, SMALL_SEGMENTS);
    append(log, batch(5, 100, 1));
    append(log, batch(5, 100, 1));
    LogMove move = LogMove.begin(log, first, second);
    assertThat(move.copy(1)).isPositive();
    assertThat(log.reshaping().holds().tombstonesFrom()).isEqualTo(5);
    move.cancel();
    assertThat(log.reshaping().holds().tombstonesFrom()).isEqualTo(CompactionHolds.NONE);
  }

  @Test
  void aMoveKeepsWhatIsKnownOfLossesAndTombstones() throws IOException {
    PartitionLog log = Fixture.openLog(first, SMALL_SEGMENTS);
    append(log, batch(5, 100, 1));
    log.damage().noteLost(List.of(new OffsetRange(1, 2)));
    log.reshaping().purged().raise(3);
    String damaged = LogNames.file(0, LogNames.LOG + LogNames.QUARANTINED);
    Files.writeString(log.path().resolve(damaged), "the only copy");
    Path truncated = log.keepAside(0).orElseThrow();

    var _ = finish(LogMove.begin(log, first, second));
    reopen();

    PartitionLog moved = Fixture.openLog(second, SMALL_SEGMENTS);
    assertThat(moved.damage().lostOffsets()).containsExactly(new OffsetRange(1, 2));
    assertThat(moved.reshaping().purged().get()).isEqualTo(3);
    assertThat(truncated).exists();
    assertThat(names(first))
        .anyMatch(name -> Files.exists(first.path().resolve(name).resolve(damaged)));
  }

  @Test
  void aLogOnAReturnedDiskWinsOverAnEmptyOneThatReplacedIt() throws IOException {
    append(Fixture.openLog(first, SMALL_SEGMENTS), batch(5, 100, 1));
    var _ = Fixture.openLog(second, SMALL_SEGMENTS);
    reopen();

    assertThat(directories.homeOf(PARTITION, Uuid.ZERO, second.directoryId()))
        .isEqualTo(new Home.Elsewhere(first.directoryId()));
    assertThat(directories.homeOf(PARTITION, Uuid.ZERO, first.directoryId()))
        .isEqualTo(new Home.Here(first));
  }

  @Test
  void deletedRecordsStayDeletedAfterACrashBeforeTheCheckpointOfAMove() throws IOException {
    PartitionLog log = Fixture.openLog(first, SMALL_SEGMENTS);
    append(log, batch(5, 100, 1));
    LogMove move = LogMove.begin(log, first, second);
    var _ = move.copy(10_000);
    log.followLogStartOffset(3);
    disk.hasRoomFor = path -> !path.toString().contains(DirectoryCheckpoint.FILE);
    var _ = finish(move);
    disk.hasRoomFor = _ -> true;
    reopenAfterCrash();

    assertThat(Fixture.openLog(second, SMALL_SEGMENTS).logStartOffset()).isEqualTo(3);
  }

  @CanIgnoreReturnValue
  private static PartitionLog finish(LogMove move) throws IOException {
    move.complete();
    PartitionLog moved = move.adopt();
    move.deleteSource();
    return moved;
  }
}
