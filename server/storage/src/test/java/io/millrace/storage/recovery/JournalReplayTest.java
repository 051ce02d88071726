package io.millrace.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Disk;
import io.millrace.host.Entropy;
import io.millrace.storage.Fixture;
import io.millrace.storage.checkpoint.CheckpointedLog;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.checkpoint.FlushPoint;
import io.millrace.storage.checkpoint.JournalLoss;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.flush.Journal;
import io.millrace.storage.flush.JournalPlace;
import io.millrace.storage.flush.ManualRound;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests journal replay byte by byte. The logs are raw bytes: nothing here parses batches.
final class JournalReplayTest {
  private static final List<String> LOGS = List.of("a-0", "b-1");

  private static final Entropy ENTROPY =
      new Entropy() {
        @Override
        public long nextLong() {
          return 0x0102030405060709L;
        }

        @Override
        public int nextInt(int bound) {
          return 0;
        }

        @Override
        public boolean rarely(String site) {
          return false;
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
    journal = new Journal(disk, ENTROPY, JournalPlace.in(path), 4_096, () -> 7);
  }

  /// Appends a text to each log, and has the journal make it durable.
  private void append(String... texts) throws IOException {
    ManualRound round = new ManualRound(journal);
    for (int i = 0; i < texts.length; i++) {
      round.add(path.resolve(LOGS.get(i)), write(i, texts[i]), false);
    }
    assertThat(round.write()).hasSameSizeAs(texts);
  }

  /// Returns the point at which the text begins.
  private FlushPoint write(int log, String text) throws IOException {
    Segment segment = segments.get(log);
    FlushPoint begin = FlushPoint.atEndOf(segment);
    segment.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), 0);
    segment.add(text.length(), segment.nextOffset(segment.end()), 0, 4096);
    return begin;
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
    JournalReplay.run(Fixture.host(), copy, DirectoryCheckpoint.Content.NONE);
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
    journal.forget(path.resolve("a-0"));
    String first = "0003612d30" + "0000000000000005" + "00000000" + "00000002";
    String second = "0003622d31" + "0000000000000005" + "00000000" + "00000001";
    String id = "0000" + "0102030405060709" + "00000000" + "00000000";
    String noLog = "0000" + "0000000000000000" + "00000000";
    String summary =
        ("0000005f" + "a778acf0" + "0000000000000001" + "0000000000000007" + "00" + "00000000")
            + "0000000000000000"
            + (first + "0000000000000006" + "da06ef2c")
            + (second + "0000000000000006" + "48072f64");
    assertThat(hex("millrace-journal-0"))
        .startsWith(
            ("4d524a4c" + "3680505d" + "00000051" + "0000000000000001" + "0000000000000007")
                + (id + first + "7879" + second + "7a" + noLog + "00000000")
                + ("4d524a4c" + "7aa24d8c" + "000000a0" + "0000000000000002" + "0000000000000007")
                + (id + "0003612d30" + "7fffffffffffffff" + "00000000" + "ffffffff")
                + (noLog + "00000067" + summary));
    assertThat(hex("millrace-journal-head"))
        .startsWith("4d524a48" + "0102030405060709" + "0000000000000001" + "b459f74b")
        .endsWith(summary);
  }

  private String hex(String file) throws IOException {
    return HexFormat.of().formatHex(Files.readAllBytes(path.resolve(file)));
  }

  @Test
  @Tag("slow")
  void aWriteThatIsInterruptedAtAnyByteIsNoDamage() throws IOException {
    append("one ", "1 ");
    Path before = crashed(0);
    append("two", "2");
    byte[] after = Files.readAllBytes(path.resolve("millrace-journal-0"));
    for (int size = 0; size <= 400; size++) {
      Path copy = temporary.resolve("torn" + size);
      Fixture.copy(before, copy);
      try (var torn = new RandomAccessFile(copy.resolve("millrace-journal-0").toFile(), "rw")) {
        torn.write(after, 0, size);
      }
      assertThat(replayed(copy))
          .as("%d bytes", size)
          .isIn(List.of("one ", "1 "), List.of("one two", "1 2"));
      assertThat(JournalReplay.quarantined(disk, copy)).isEmpty();
    }
  }

  @Test
  void theIntactEntriesOfADamagedFrameAreReplayed() throws IOException {
    append("one ", "1 ");
    append("two ", "2 ");
    append("three", "3");
    Path copy = crashed(0);
    Path file = copy.resolve("millrace-journal-0");
    Files.writeString(
        file,
        Files.readString(file, StandardCharsets.ISO_8859_1).replace("two", "TWO"),
        StandardCharsets.ISO_8859_1);
    assertThat(replayed(copy)).containsExactly("one \0\0\0\0three", "1 2 3");
    assertThat(JournalLoss.read(disk, copy.resolve("a-0"))).isEqualTo(JournalLoss.inSegment(5, 7));
    assertThat(JournalLoss.read(disk, copy.resolve("b-1"))).isEqualTo(JournalLoss.NONE);
  }

  @Test
  void aRecordThatLooksLikeAFrameIsNotReplayed() throws IOException {
    Path other = temporary.resolve("other");
    disk.createDirectories(other);
    Journal own = journal;
    journal = new Journal(disk, Fixture.host().entropy(), JournalPlace.in(other), 4_096, () -> 7);
    append("for", "ged");
    append("for", "ged");
    journal = own;
    append("one", "1");
    Path copy = crashed(0);
    try (var file = new RandomAccessFile(copy.resolve("millrace-journal-0").toFile(), "rw")) {
      file.seek(1_000);
      file.write(Files.readAllBytes(other.resolve("millrace-journal-0")));
    }
    assertThat(replayed(copy)).containsExactly("\0".repeat(6) + "one", "\0".repeat(6) + "1");
  }

  @Test
  void anEntryBehindTheEndOfItsSegmentIsLeftOutOnlyDuringATruncation() throws IOException {
    append("one ", "uno ");
    journal.forget(path.resolve("a-0"));
    append("two", "dos");
    assertThat(replayed(crashed(4))).containsExactly("one two", "uno dos");
    Path cut = crashed(0);
    assertThat(replayed(cut)).containsExactly("\0\0\0\0two", "uno dos");
    assertThat(JournalLoss.read(disk, cut.resolve("a-0")).isEndUnknown()).isTrue();
    Files.createFile(path.resolve("a-0").resolve(LogNames.BEING_TRUNCATED));
    assertThat(replayed(crashed(0))).containsExactly("", "uno dos");
  }

  @Test
  void aLogThatWasCutIsNotWritten() throws IOException {
    append("one", "1");
    ManualRound round = new ManualRound(journal);
    round.add(path.resolve("a-0"), write(0, "two"), true);
    round.add(path.resolve("b-1"), write(1, "2"), false);
    assertThat(round.write()).containsExactly(path.resolve("b-1"));
    assertThat(replayed(crashed(0))).containsExactly("one", "12");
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
        var checkpoint = new DirectoryCheckpoint.Content(generation, none, !isEarlier, false);
        JournalReplay.run(Fixture.host(), copy, checkpoint);
        assertThat(Files.readString(segment(copy, "a-0")))
            .isEqualTo(isEarlier && generation == 8 ? "" : "one");
      }
    }
  }
}
