package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.log.MetadataLogException;
import io.millrace.quorum.SegmentScan.Ending;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// No state that a crash can leave in the engine's files keeps a node from starting; damage to
/// acknowledged entries does.
@Timeout(300)
@Tag("slow")
final class EngineLogTest {
  private static final int NODE = 1;
  private static final int SECTOR = 512;

  /// The zeros that the engine preallocates.
  private static final int ADDED = 4_096;

  @TempDir Path directory;
  private TestQuorum quorum;
  private Path engine;
  private Path segment;

  /// The written part of a sole voter's log, and the end positions of its entries.
  private byte[] log;

  private final List<Integer> ends = new ArrayList<>();

  @BeforeEach
  void writeLog() throws Exception {
    quorum = new TestQuorum(directory, 10_000);
    quorum.startAll(NODE);
    for (int i = 0; i < 6; i++) {
      quorum.commit("r" + i);
    }
    quorum.commit("large", 3, 700);
    quorum.commit("last");
    QuorumSettings settings = quorum.settings(NODE, TestQuorum.voters(NODE));
    engine = settings.directory().resolve(settings.groupId().toString());
    quorum.kill(NODE);
    segment = only("log_");
    byte[] bytes = Files.readAllBytes(segment);
    SegmentScan whole = SegmentScan.of(ByteBuffer.wrap(bytes), Long.MAX_VALUE);
    assertThat(whole.ending()).isEqualTo(Ending.CLEAN);
    for (int i = 0; i <= whole.entries(); i++) {
      ends.add(SegmentScan.of(ByteBuffer.wrap(bytes), i).end());
    }
    log = Arrays.copyOf(bytes, whole.end());
    assertThat(whole.entries()).isGreaterThan(7);
  }

  @AfterEach
  void close() throws IOException {
    quorum.close();
  }

  private Path only(String prefix) throws IOException {
    try (var files = Files.newDirectoryStream(engine.resolve("current"), prefix + "*")) {
      return files.iterator().next();
    }
  }

  private static SegmentScan scan(byte[] bytes) {
    return SegmentScan.of(ByteBuffer.wrap(bytes), Long.MAX_VALUE);
  }

  private long entriesUpTo(int position) {
    return ends.stream().filter(end -> end <= position).count() - 1;
  }

  @Test
  void aWriteThatWasCutAtAnyByteLeavesWhatCameBefore() {
    for (int cut = 0; cut <= log.length; cut++) {
      byte[] shorter = Arrays.copyOf(log, cut);
      for (byte[] left : List.of(shorter, Arrays.copyOf(shorter, log.length + ADDED))) {
        SegmentScan scan = scan(left);
        assertThat(scan.ending()).as("cut at %d", cut).isNotEqualTo(Ending.DAMAGED);
        assertThat(scan.entries()).as("cut at %d", cut).isGreaterThanOrEqualTo(entriesUpTo(cut));
      }
    }
  }

  /// The last entries were written at once; each of their sectors may or may not have reached the
  /// disk.
  @Test
  void aWriteOfWhichAnySectorsAreMissingLeavesWhatCameBefore() {
    for (int before = 1; before < ends.size(); before++) {
      int from = ends.get(before);
      int first = from / SECTOR;
      int sectors = (log.length - 1) / SECTOR - first + 1;
      for (int present = 0; present < 1 << sectors; present++) {
        byte[] left = Arrays.copyOf(log, log.length + ADDED);
        for (int i = 0; i < sectors; i++) {
          if ((present & 1 << i) == 0) {
            int begin = Math.max(from, (first + i) * SECTOR);
            Arrays.fill(left, begin, (first + i + 1) * SECTOR, (byte) 0);
          }
        }
        SegmentScan scan = scan(left);
        String what =
            "after entry %d, sectors %s".formatted(before, Integer.toBinaryString(present));
        assertThat(scan.ending()).as(what).isNotEqualTo(Ending.DAMAGED);
        assertThat(scan.entries()).as(what).isGreaterThanOrEqualTo(before);
      }
    }
  }

  /// In the last entry, only a checksum that ends with 0 may look like a torn write.
  @Test
  void aChangedByteIsDamage() {
    SplittableRandom random = new SplittableRandom(1);
    int lastEntry = ends.get(ends.size() - 2);
    for (int at = 0; at < log.length - 1; at++) {
      if (at > lastEntry && log[log.length - 1] == 0) {
        continue;
      }
      byte[] left = Arrays.copyOf(log, log.length + ADDED);
      left[at] ^= (byte) (1 + random.nextInt(255));
      assertThat(scan(left).ending())
          .as("byte %d of %s, seed 1", at, ends)
          .isEqualTo(Ending.DAMAGED);
    }
  }

  /// With the engine itself, at the ends of entries and in the middle of them.
  @Test
  void aNodeStartsAfterEachTornWrite() throws Exception {
    byte[] again = Arrays.copyOfRange(log, ends.get(ends.size() - 3), ends.get(ends.size() - 2));
    // One checksum in 256 ends with 0. Without that byte, the entry would still be whole.
    int lastNonZero = again.length - 1;
    while (again[lastNonZero] == 0) {
      lastNonZero--;
    }
    for (int written : List.of(1, 2, again.length / 3, lastNonZero)) {
      Path open = only("log_inprogress_");
      byte[] whole = Files.readAllBytes(open);
      int end = scan(whole).end();
      byte[] torn = Arrays.copyOf(Arrays.copyOf(whole, end), end + again.length + ADDED);
      System.arraycopy(again, 0, torn, end, written);
      Files.write(open, torn);
      TestQuorum.Node node = quorum.start(NODE, TestQuorum.voters(NODE));
      quorum.await("the log", () -> node.recorder().size() >= 10);
      assertThat(node.recorder().names()).contains("r0", "last");
      // A new term closes the segment. The next round needs the one that the term begins.
      var _ = quorum.leader();
      quorum.kill(NODE);
    }
    quorum.start(NODE, TestQuorum.voters(NODE));
    quorum.commit("more");
  }

  @Test
  void anEntryThatWasCommittedIsNotCutOff() throws IOException {
    long last = ends.size() - 2L;
    byte[] damaged = log.clone();
    damaged[log.length - 1] = 0;
    damaged[log.length - 2] ^= 1;
    Files.write(segment, damaged);
    assertThatThrownBy(() -> EngineLog.repair(quorum.host.disk(), engine, last))
        .isInstanceOf(MetadataLogException.class)
        .hasMessageContaining(segment.toString())
        .hasMessageContaining("entry " + last)
        .hasMessageContaining("restore the directory from a copy");
    assertThat(segment).hasBinaryContent(damaged);

    assertThat(EngineLog.repair(quorum.host.disk(), engine, last - 1)).isEqualTo(last - 1);
    assertThat(Files.size(segment)).isEqualTo(ends.get(ends.size() - 2).longValue());
  }

  /// Writes entries `first` to `last` of the log as a segment of their own.
  private void segment(String name, int first, int last) throws IOException {
    byte[] header = Arrays.copyOf(log, ends.getFirst());
    byte[] entries = Arrays.copyOfRange(log, ends.get(first), ends.get(last + 1));
    byte[] bytes = Arrays.copyOf(header, header.length + entries.length);
    System.arraycopy(entries, 0, bytes, header.length, entries.length);
    Files.write(segment.resolveSibling(name), bytes);
  }

  private List<String> segments() throws IOException {
    return quorum.host.disk().list(engine.resolve("current")).stream()
        .filter(name -> name.startsWith("log_"))
        .toList();
  }

  @Test
  void whatTheEngineWasInTheMiddleOfIsEndedOrTakenBack() throws Exception {
    Files.delete(segment);
    segment("log_0-1", 0, 1);
    segment("log_inprogress_2", 2, 3);
    segment("log_inprogress_4", 4, 5);
    assertThat(EngineLog.repair(quorum.host.disk(), engine, 5)).isEqualTo(5);
    assertThat(segments())
        .as("not renamed")
        .containsExactly("log_0-1", "log_2-3", "log_inprogress_4");

    Files.delete(segment.resolveSibling("log_2-3"));
    assertThatThrownBy(() -> EngineLog.repair(quorum.host.disk(), engine, 2))
        .hasMessageContaining("Entries 2 to 3 are missing")
        .hasMessageContaining(engine.toString());
    assertThat(EngineLog.repair(quorum.host.disk(), engine, 1)).isEqualTo(1);
    assertThat(segments()).as("taken back in part").containsExactly("log_0-1");

    segment("log_2-5", 2, 3);
    assertThat(EngineLog.repair(quorum.host.disk(), engine, 3)).isEqualTo(3);
    assertThat(segments()).as("shortened").containsExactly("log_0-1", "log_2-3");

    Files.write(segment.resolveSibling("log_inprogress_4"), new byte[ADDED]);
    assertThat(EngineLog.repair(quorum.host.disk(), engine, 3)).isEqualTo(3);
    assertThat(segments()).as("new").containsExactly("log_0-1", "log_2-3");

    Path snapshot = engine.resolve("sm/%020d-%020d.snapshot".formatted(4, 1));
    Files.createFile(snapshot);
    segment("log_inprogress_5", 5, 6);
    assertThat(EngineLog.repair(quorum.host.disk(), engine, 6)).isEqualTo(6);
    assertThat(segments()).as("deleted in part").containsExactly("log_inprogress_5");

    Files.move(snapshot, snapshot.resolveSibling("%020d-%020d.snapshot".formatted(9, 1)));
    assertThat(EngineLog.repair(quorum.host.disk(), engine, 6)).isEqualTo(9);
    assertThat(segments()).as("before a received snapshot").isEmpty();
  }

  @Test
  void aSnapshotThatWasBeingReplacedIsFoundAgain() throws Exception {
    Files.createFile(engine.resolve("sm/old"));
    Files.move(engine.resolve("sm"), engine.resolve("sm.tmp20261218"));
    Files.createDirectories(engine.resolve("tmp/snapshot-1"));
    EngineLog.repair(quorum.host.disk(), engine, 0);
    assertThat(engine.resolve("sm/old")).exists();
    assertThat(engine.resolve("tmp")).doesNotExist();

    Files.createDirectories(engine.resolve("sm.tmp20261219"));
    EngineLog.repair(quorum.host.disk(), engine, 0);
    assertThat(engine.resolve("sm/old")).exists();
    assertThat(engine.resolve("sm.tmp20261219")).doesNotExist();
  }
}
