package io.millrace.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Disk;
import io.millrace.storage.Fixture;
import io.millrace.storage.checkpoint.CheckpointedLog;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.checkpoint.FlushPoint;
import io.millrace.storage.flush.Flush;
import io.millrace.storage.flush.FlushTerm;
import io.millrace.storage.flush.FlushedLog;
import io.millrace.storage.flush.Journal;
import io.millrace.storage.flush.JournalFrame;
import io.millrace.storage.flush.Unflushed;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentState;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests journal replay byte by byte. The logs are raw bytes: nothing here parses batches.
final class JournalReplayTest {
  private static final List<String> LOGS = List.of("a-0", "b-1");

  /// A log that ignores all notifications.
  private static final FlushedLog NOBODY =
      new FlushedLog() {
        @Override
        public Optional<Unflushed> beginFlush(boolean inSegments) {
          return Optional.empty();
        }

        @Override
        public void endFlush(Unflushed flushed, boolean inSegments) {}

        @Override
        public boolean abandonFlush(Unflushed unflushed) {
          return true;
        }
      };

  @TempDir private Path temporary;
  private final Disk disk = Fixture.host().disk();
  private final List<Segment> segments = new ArrayList<>();
  private Path path;
  private Journal journal;

  @BeforeEach
  void create() throws IOException {
    path = temporary.resolve("live");
    for (String log : LOGS) {
      disk.createDirectories(path.resolve(log));
      segments.add(Segment.create(disk, path.resolve(log), 5, 0));
    }
    journal = new Journal(disk, path, 4_096, () -> 7);
  }

  /// Appends a text to each log, and has the journal make it durable.
  private void append(String... texts) throws IOException {
    List<Flush> flushes = new ArrayList<>();
    for (int i = 0; i < texts.length; i++) {
      Segment segment = segments.get(i);
      FlushPoint begin = FlushPoint.atEndOf(segment);
      segment.write(ByteBuffer.wrap(texts[i].getBytes(StandardCharsets.UTF_8)), 0);
      segment.add(texts[i].length(), segment.nextOffset(segment.end()), 0, 4096);
      flushes.add(new Flush(NOBODY, unflushed(i, begin, new FlushTerm())));
    }
    assertThat(journal.write(flushes)).isEqualTo(flushes);
  }

  private Unflushed unflushed(int log, FlushPoint begin, FlushTerm term) {
    Segment segment = segments.get(log);
    return new Unflushed(
        path.resolve(LOGS.get(log)),
        false,
        false,
        List.of(segment),
        begin,
        FlushPoint.atEndOf(segment),
        JournalFrame.nameOf(Path.of(LOGS.get(log))),
        term);
  }

  /// A copy of the directory, as a loss of power leaves it: the segments have only the forced
  /// bytes.
  private Path crashed(int forced) throws IOException {
    Path copy = Files.createTempDirectory(temporary, "crashed");
    Fixture.copy(path, copy);
    for (String log : LOGS) {
      try (var file = new RandomAccessFile(segment(copy, log).toFile(), "rw")) {
        file.setLength(forced);
      }
    }
    return copy;
  }

  private static Path segment(Path directory, String log) {
    return directory.resolve(log).resolve("00000000000000000005.log");
  }

  private List<String> replayed(Path copy) throws IOException {
    JournalReplay.run(Fixture.host(), copy, 0);
    assertThat(copy.resolve("millrace-journal-0")).doesNotExist();
    List<String> texts = new ArrayList<>();
    for (String log : LOGS) {
      texts.add(Files.readString(segment(copy, log)));
    }
    return texts;
  }

  @Test
  void theFormatStays() throws IOException {
    append("xy", "z");
    byte[] bytes = Files.readAllBytes(path.resolve("millrace-journal-0"));
    assertThat(bytes).hasSize(4_096);
    assertThat(HexFormat.of().formatHex(bytes, 0, 28 + 2 * 21 + 3))
        .isEqualTo(
            "4d524a4c"
                + "d3e24a31"
                + "0000002d"
                + "0000000000000001"
                + "0000000000000007"
                + "0003612d30"
                + "0000000000000005"
                + "00000000"
                + "00000002"
                + "7879"
                + "0003622d31"
                + "0000000000000005"
                + "00000000"
                + "00000001"
                + "7a");
  }

  @Test
  void itEndsAtTheFirstFrameThatIsNotWhole() throws IOException {
    append("one ", "1 ");
    append("two ", "2 ");
    append("three", "3");
    Path file = path.resolve("millrace-journal-0");
    List<List<String>> whole =
        List.of(
            List.of("", ""),
            List.of("one ", "1 "),
            List.of("one two ", "1 2 "),
            List.of("one two three", "1 2 3"));
    int last = 0;
    for (int size = 0; size <= 300; size++) {
      Path copy = crashed(0);
      try (var torn = new RandomAccessFile(copy.resolve(file.getFileName()).toFile(), "rw")) {
        torn.setLength(size);
      }
      int found = whole.indexOf(replayed(copy));
      assertThat(found).as("%d bytes", size).isBetween(last, last + 1);
      last = found;
    }
    assertThat(last).isEqualTo(3);
  }

  @Test
  void aByteThatIsWrongEndsIt() throws IOException {
    append("one ", "1 ");
    append("two ", "2 ");
    int frame = 28 + 2 * 21 + 6;
    for (int at = 0; at < frame; at++) {
      Path copy = crashed(0);
      try (var file = new RandomAccessFile(copy.resolve("millrace-journal-0").toFile(), "rw")) {
        file.seek(frame + at);
        int old = file.read();
        file.seek(frame + at);
        file.write(old ^ 0x10);
      }
      assertThat(replayed(copy)).as("byte %d", at).containsExactly("one ", "1 ");
    }
  }

  @Test
  void anEntryBehindTheEndOfItsSegmentIsLeftOut() throws IOException {
    append("one ", "uno ");
    journal.forget(path.resolve("a-0"));
    append("two", "dos");
    assertThat(replayed(crashed(0))).containsExactly("", "uno dos");
    assertThat(replayed(crashed(4)))
        .containsExactly("\0\0\0\0two".replace("\0\0\0\0", "one "), "uno dos");
  }

  @Test
  void aLogThatWasCutIsNotWritten() throws IOException {
    append("one", "1");
    FlushTerm over = new FlushTerm();
    over.end();
    FlushPoint begin = new FlushPoint(5, segments.get(0), SegmentState.unread(5, 0, 0));
    assertThat(journal.write(List.of(new Flush(NOBODY, unflushed(0, begin, over))))).isEmpty();
  }

  @Test
  void bothFilesAreReadInTheirOrder() throws IOException {
    StringBuilder first = new StringBuilder();
    StringBuilder second = new StringBuilder();
    int turns = 0;
    int forced = 0;
    int lastTurn = 0;
    for (int i = 0; i < 400; i++) {
      if (!journal.hasSpace(true)) {
        journal.releaseOther();
        journal.turn();
        turns++;
        forced = lastTurn; // before the file left at that turn is overwritten
        lastTurn = first.length();
      }
      String number = "%03d ".formatted(i);
      append(number, number);
      first.append(number);
      second.append(number);
    }
    assertThat(turns).isGreaterThan(5);
    assertThat(replayed(crashed(forced))).containsExactly(first.toString(), second.toString());
  }

  @Test
  void itIsNotUsedAfterAnEarlierVersionHasWritten() throws IOException {
    append("one", "1");
    List<CheckpointedLog> none = List.of();
    for (boolean isEarlier : List.of(false, true)) {
      for (long generation : new long[] {7, 8}) {
        Path copy = crashed(0);
        var checkpoint = new DirectoryCheckpoint.Content(generation, none, !isEarlier);
        JournalReplay.run(Fixture.host(), copy, checkpoint.generationWithoutJournal());
        assertThat(Files.readString(segment(copy, "a-0")))
            .isEqualTo(isEarlier && generation == 8 ? "" : "one");
      }
    }
  }
}
