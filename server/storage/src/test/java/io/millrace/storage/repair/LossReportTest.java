package io.millrace.storage.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.Fixture;
import io.millrace.storage.checkpoint.CompactedOffset;
import io.millrace.storage.checkpoint.LostOffsets;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// How lost records are reported to the operator, and how they are restored.
final class LossReportTest {
  /// Segments of three batches.
  private static final LogConfig CONFIG =
      ConfigBuilder.from(Fixture.CONFIG).segmentBytes(1200).build();

  private static final int BATCHES = 12;
  private static final int BATCH_BYTES = Fixture.batch(1, 300, 0).remaining();

  @TempDir Path temporary;
  private Path copy = Path.of("");

  /// A crash without a checkpoint, so that all of the log is read.
  @BeforeEach
  void crash() throws IOException {
    Path path = temporary.resolve("live");
    copy = temporary.resolve("copy");
    try (LogDirectory directory = Fixture.open(path)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      for (int i = 0; i < BATCHES; i++) {
        Fixture.append(log, Fixture.batch(1, 300, i));
      }
      log.flush();
      Fixture.copy(path, copy);
      directory.checkpoint();
      Fixture.copy(path, temporary.resolve("with checkpoint"));
    }
  }

  private Path segment(long base, String suffix) {
    return Fixture.file(copy, base, LogNames.LOG + suffix);
  }

  private static void change(Path file, int value) throws IOException {
    try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
      opened.seek(BATCH_BYTES + 200);
      opened.write(value);
    }
  }

  /// Opens the log, and checks which offsets it lacks and what is reported.
  private void assertLacks(List<Long> lost, List<OffsetRange> missing, Path... setAside)
      throws IOException {
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      assertThat(log.logEndOffset()).isEqualTo(BATCHES);
      assertThat(Fixture.readAll(log, 0, 1 << 20))
          .extracting(Fixture.Stored::baseOffset)
          .isEqualTo(LongStream.range(0, BATCHES).boxed().filter(i -> !lost.contains(i)).toList());
      assertThat(LossReport.of(log))
          .isEqualTo(
              missing.isEmpty() && setAside.length == 0
                  ? Optional.empty()
                  : Optional.of(new LossReport(missing, List.of(setAside))));
    }
  }

  @Test
  void aBatchThatCanBeReadAgainComesBack() throws IOException {
    change(segment(3, ""), 99);
    Path setAside = segment(3, LogNames.QUARANTINED);
    List<OffsetRange> missing = List.of(new OffsetRange(4, 5));
    assertLacks(List.of(4L), missing, setAside);
    assertLacks(List.of(4L), missing, setAside);

    Files.move(setAside, segment(3, LogNames.RESTORED));
    assertLacks(List.of(4L), missing);

    change(segment(3, LogNames.RESTORED), 4);
    assertLacks(List.of(), List.of());
    assertThat(segment(3, LogNames.RESTORED)).doesNotExist();
    assertLacks(List.of(), List.of());
  }

  @Test
  void aSegmentComesBackFromABackup() throws IOException {
    Files.copy(segment(6, ""), temporary.resolve("backup"));
    Files.delete(segment(6, ""));
    List<Long> lost = List.of(6L, 7L, 8L);
    List<OffsetRange> missing = List.of(new OffsetRange(6, 9));
    assertLacks(lost, missing);
    assertLacks(lost, missing);

    Files.copy(temporary.resolve("backup"), segment(6, LogNames.RESTORED));
    assertLacks(List.of(), List.of());
  }

  @Test
  void restoredRecordsAreNotMissedWhenTheyAreDeleted() throws IOException {
    Files.move(segment(6, ""), temporary.resolve("backup"));
    assertLacks(List.of(6L, 7L, 8L), List.of(new OffsetRange(6, 9)));
    Files.copy(temporary.resolve("backup"), segment(6, LogNames.RESTORED));
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      log.noteCommitted(BATCHES);
      log.followLogStartOffset(9);
      assertThat(log.logStartOffset()).isEqualTo(9);
      assertThat(LossReport.of(log)).isEmpty();
    }
  }

  @Test
  void aLogThatRestartsAtTheStartOfItsLeaderHasLostNothing() throws IOException {
    Files.delete(segment(3, ""));
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      log.truncateFullyAndStartAt(6);
      assertThat(LossReport.of(log)).isEmpty();
    }
  }

  /// An empty batch from the leader covers the offsets of a lost tail, so that they are not reused.
  @Test
  void offsetsThatWereSkippedStaySkipped() throws IOException {
    copy = temporary.resolve("with checkpoint");
    Files.copy(segment(9, ""), temporary.resolve("backup"));
    Files.delete(segment(9, ""));
    long end;
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      assertThat(log.logEndOffset()).isEqualTo(9);
      log.beginLeading(1, false);
      end = log.logEndOffset();
      assertThat(end).isGreaterThanOrEqualTo(BATCHES);
      assertThat(LossReport.of(log).orElseThrow().missing())
          .containsExactly(new OffsetRange(9, end));
    }
    Files.copy(temporary.resolve("backup"), segment(9, LogNames.RESTORED));
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      assertThat(log.logEndOffset()).isEqualTo(end);
      assertThat(Fixture.readAll(log, 0, 1 << 20)).hasSize(10);
      assertThat(LossReport.of(log).orElseThrow().missing())
          .containsExactly(new OffsetRange(9, end));
    }
  }

  @Test
  void aLogThatIsCutHasLostNothingBehindThat() throws IOException {
    change(segment(3, ""), 99);
    try (LogDirectory directory = Fixture.open(copy)) {
      PartitionLog log = Fixture.openLog(directory, CONFIG);
      log.truncateTo(log.damage().lostFrom());
      log.damage().accept();
      for (int i = 4; i < BATCHES; i++) {
        Fixture.append(log, Fixture.batch(1, 300, i));
      }
    }
    assertLacks(List.of(), List.of(), segment(3, LogNames.QUARANTINED));
  }

  /// Offset 3 has been compacted away, the segment from there has been joined with the first, and 4
  /// is lost.
  @Test
  void aCompactedLogTakesOnlyWhatItHasLostIntoTheSegmentThatCoversIt() throws IOException {
    Path backup = temporary.resolve("backup");
    Files.move(segment(3, ""), backup);
    byte[] bytes = Files.readAllBytes(backup);
    Files.write(
        segment(0, ""),
        Arrays.copyOfRange(bytes, 2 * BATCH_BYTES, bytes.length),
        StandardOpenOption.APPEND);
    Path folder = copy.resolve(Fixture.PARTITION.toString());
    LostOffsets.add(Fixture.host().disk(), folder, List.of(new OffsetRange(4, 5)));
    CompactedOffset.write(Fixture.host().disk(), folder, 6);

    Files.copy(backup, segment(3, LogNames.RESTORED));

    assertLacks(List.of(3L), List.of());
  }
}
