package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Deadline;
import io.millrace.metadata.log.MetadataLog;
import io.millrace.metadata.log.MetadataLogException;
import io.millrace.metadata.log.Quorum;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A restarted voter may find less in its directory than it had when it stopped. It must not vote
/// in that state.
@Timeout(300)
@Tag("slow")
final class GuardsTest {
  private static final int STOPPED = 2;
  private static final List<Quorum.Voter> VOTERS = TestQuorum.voters(1, 2, 3);
  private static final String WAY_OUT = "Remove the node from the voters";

  @TempDir Path directory;
  private TestQuorum quorum;
  private QuorumSettings settings;

  /// Starts three voters that know each other's terms, and stops one of them.
  @BeforeEach
  void stopOne() throws Exception {
    quorum = new TestQuorum(directory, 10_000);
    settings = quorum.settings(STOPPED, VOTERS);
    quorum.startAll(1, 2, 3);
    for (int i = 0; i < 20; i++) {
      quorum.commit("r" + i);
    }
    quorum.awaitCaughtUp();
    quorum.stop(STOPPED);
  }

  @AfterEach
  void close() throws IOException {
    quorum.close();
  }

  @Test
  void aVoteThatAFullDiskHasEmptiedIsWrittenAgain() throws Exception {
    Path meta = QuorumDirectory.engineFile(settings.directory(), settings.groupId());
    // The engine's file may be behind the copy at a stop, so its old content is no reference.
    VoteShadow shadow =
        VoteShadow.open(quorum.host, settings.directory(), settings.groupId(), meta);
    assertThat(shadow.tryKeepVote(1000, "a")).isTrue();
    Files.writeString(meta, "");

    var _ = QuorumDirectory.open(quorum.host, settings);

    assertThat(Files.readAllLines(meta)).contains("term=1000", "votedFor=a");
  }

  /// A candidate's slow write can replace the engine's file with an earlier term.
  @Test
  void aVoteThatWentBackInTimeIsWrittenAgainAndNeverChanged() throws Exception {
    Path meta = QuorumDirectory.engineFile(settings.directory(), settings.groupId());
    VoteShadow shadow =
        VoteShadow.open(quorum.host, settings.directory(), settings.groupId(), meta);
    assertThat(shadow.tryKeepVote(1000, "a")).isTrue();

    shadow = VoteShadow.open(quorum.host, settings.directory(), settings.groupId(), meta);

    assertThat(Files.readAllLines(meta)).contains("term=1000", "votedFor=a");
    assertThat(shadow.tryKeepVote(1000, "b")).isFalse();
    assertThat(shadow.tryKeepVote(999, "b")).isFalse();
    assertThat(shadow.tryKeepVote(1000, "a")).isTrue();
  }

  @Test
  void aVoteThatIsMissingOrDamagedIsRefused() throws Exception {
    Path meta = QuorumDirectory.engineFile(settings.directory(), settings.groupId());
    String before = Files.readString(meta);
    Path shadow = settings.directory().resolve(VoteShadow.NAME);
    byte[] copy = Files.readAllBytes(shadow);

    Files.delete(meta);
    assertNotOpened("missing");
    Files.writeString(meta, before);
    byte[] damaged = copy.clone();
    damaged[25] ^= 1;
    Files.write(shadow, damaged);
    assertNotOpened("damaged");
    Files.delete(shadow);
    assertNotOpened("missing");

    Files.write(shadow, copy);
    quorum.start(STOPPED, VOTERS);
    quorum.assertAllEqual();
  }

  private void assertNotOpened(String why) {
    assertThatThrownBy(
            () -> RatisMetadataLog.open(quorum.host, settings, quorum.network.from(STOPPED)))
        .isInstanceOf(MetadataLogException.class)
        .hasMessageContaining(why)
        .hasMessageContaining(WAY_OUT);
  }

  @Test
  void aLogThatIsShorterThanWhatWasCommittedIsRefused() throws Exception {
    loseLog();
    assertNotStarted("knew it to be committed");
  }

  /// As after a power loss: the voter could not record its final position.
  @Test
  void aLogThatIsShorterIsRefusedAfterAKillToo() throws Exception {
    quorum.start(STOPPED, VOTERS);
    Path shadow = settings.directory().resolve(VoteShadow.NAME);
    byte[] before = Files.readAllBytes(shadow);
    quorum.awaitEverywhere(quorum.commit("more"));
    quorum.await("a note of it", () -> !Arrays.equals(before, read(shadow)));
    quorum.kill(STOPPED);
    loseLog();
    assertNotStarted("knew it to be committed");
  }

  private static byte[] read(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void loseLog() throws IOException {
    Path current =
        QuorumDirectory.engineFile(settings.directory(), settings.groupId()).resolveSibling(".");
    try (var files = Files.newDirectoryStream(current, "log_*")) {
      for (Path file : files) {
        // The engine reads zeros as the end of the log, so it would start and vote.
        byte[] bytes = Files.readAllBytes(file);
        Arrays.fill(bytes, "RAFTLOG1".length(), bytes.length, (byte) 0);
        Files.write(file, bytes);
      }
    }
  }

  /// The voter may have held one of the two copies of a committed entry that the third voter lacks.
  @Test
  void aVoterThatLostItsDirectoryIsNotTakenForANewOne() throws Exception {
    Files.move(settings.directory(), directory.resolve("lost"));
    assertNotStarted("Node 2 was in the metadata quorum before");

    Files.move(settings.directory(), directory.resolve("refused"));
    Quorum.Voter voter = TestQuorum.voter(STOPPED);
    quorum.leader().log().quorum().removeVoter(STOPPED, voter.directoryId(), Deadline.NEVER);
    quorum.start(STOPPED, List.of());
    quorum.leader().log().quorum().addVoter(voter, Deadline.NEVER);
    quorum.awaitEverywhere(quorum.commit("last"));
    quorum.assertAllEqual();
  }

  private void assertNotStarted(String why) throws IOException {
    assertThatThrownBy(() -> quorum.start(STOPPED, VOTERS))
        .isInstanceOf(MetadataLogException.class)
        .hasMessageContaining(why)
        .hasMessageContaining(WAY_OUT);
    quorum.kill(STOPPED);
  }

  @Test
  void aNodeWhoseRecordsDifferFromTheLeadersStops() throws Exception {
    SnapshotFiles.write(
        quorum.host,
        settings.directory().resolve(settings.groupId().toString()).resolve("sm"),
        new MetadataLog.Snapshot(0, 1, List.of(Recorder.record("another"))),
        TermIndex.valueOf(1, 1),
        4711);
    quorum.commit("more");
    // Its own log already contradicts the snapshot.
    assertThatThrownBy(() -> quorum.start(STOPPED, VOTERS))
        .hasMessageContaining("differs from the leader's");
    while (quorum.failures.isEmpty()) {
      quorum.host.clock().sleep(Duration.ofMillis(1));
    }

    assertThat(quorum.failures.getFirst())
        .isInstanceOf(MetadataLogException.class)
        .hasMessageContaining("differs from the leader's");
    quorum.failures.clear();
    quorum.kill(STOPPED);
    quorum.assertAllEqual();
  }
}
