package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.jdk.JdkHost;
import io.millrace.metadata.log.Quorum;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Voters that are restored from a backup.
@Timeout(300)
@Tag("slow")
class WitnessesTest {
  private static final List<Quorum.Voter> ALL = TestQuorum.voters(1, 2, 3);

  @TempDir Path directory;

  private void copy(String from, String to) throws IOException {
    Path source = directory.resolve(from);
    Path target = directory.resolve(to);
    if (Files.exists(target)) {
      QuorumDirectory.delete(new JdkHost((_, _) -> {}).disk(), target);
    }
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.toList()) {
        Files.copy(file, target.resolve(source.relativize(file)));
      }
    }
  }

  /// Takes a backup of each voter, then commits one more record with all of them running.
  private void backUpAndGoOn(TestQuorum quorum) throws Exception {
    quorum.startAll(1, 2, 3);
    quorum.awaitEverywhere(quorum.commit("yesterday"));
    long lastInBackups = -1;
    for (int id = 1; id <= 3; id++) {
      quorum.stop(id);
      lastInBackups =
          Math.max(
              lastInBackups,
              QuorumDirectory.open(quorum.host, quorum.settings(id, ALL)).committedIndex());
      copy("node" + id, "backup" + id);
    }
    quorum.startAll(1, 2, 3);
    quorum.awaitEverywhere(quorum.commit("today"));
    long index = lastInBackups + 1;
    quorum.await(
        "voter 1 to have seen the others",
        () -> hasSeen(quorum, 2, index) && hasSeen(quorum, 3, index));
  }

  private static boolean hasSeen(TestQuorum quorum, int voter, long index) {
    try {
      Path own = quorum.settings(1, ALL).directory();
      WitnessFile.Content content = WitnessFile.open(quorum.host.disk(), own).content();
      return content.known().getOrDefault(voter, Witnesses.Progress.NONE).committedIndex() >= index;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aRestoredVoterMakesNoMajorityWithOneThatWasDown() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      backUpAndGoOn(quorum);
      quorum.kill(1);
      quorum.commit("without 1");
      quorum.kill(2);
      quorum.kill(3);
      copy("backup2", "node2");

      quorum.electAfter(Duration.ofMillis(100));
      quorum.startAll(new int[] {1, 2}, ALL);
      quorum.await("voter 2 to know", () -> quorum.node(2).log().hasLostEntries());
      // Many election timeouts. No leader may be elected, however long this takes.
      quorum.host.clock().sleep(Duration.ofSeconds(1));
      assertThat(quorum.leaderNow()).isEmpty();

      quorum.electAfter(Duration.ofMillis(600));
      quorum.start(3, ALL);
      quorum.awaitEverywhere(quorum.commit("all"));
      assertThat(quorum.node(2).recorder().names())
          .containsExactly("yesterday", "today", "without 1", "all");

      // It has caught up, and votes again.
      quorum.await("voter 2 to catch up", () -> !quorum.node(2).log().hasLostEntries());
      quorum.kill(3);
      quorum.commit("without 3");
    }
  }

  @Test
  void aRestoredMajorityElectsTheLongestLogOnceAllAreThere() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      backUpAndGoOn(quorum);
      for (int id = 1; id <= 3; id++) {
        quorum.kill(id);
      }
      copy("backup2", "node2");
      copy("backup3", "node3");

      quorum.startAll(new int[] {1, 2}, ALL);
      quorum.await("voter 2 to know", () -> quorum.node(2).log().hasLostEntries());
      quorum.start(3, ALL);
      quorum.awaitEverywhere(quorum.commit("all"));
      assertThat(quorum.node(3).recorder().names()).containsExactly("yesterday", "today", "all");
    }
  }

  @Test
  void aRestoredVoterCatchesUpWithALeaderThatStayed() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      backUpAndGoOn(quorum);
      int restored = quorum.leader().id() == 2 ? 3 : 2;
      quorum.kill(restored);
      copy("backup" + restored, "node" + restored);
      quorum.start(restored, ALL);
      quorum.awaitEverywhere(quorum.commit("next"));
      quorum.assertAllEqual();
    }
  }

  /// The leader has to rewind by more than one step, below what the voter had acknowledged.
  @Test
  void aRestoredVoterWithAnUncommittedEntryCatchesUp() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.startAll(1, 2, 3);
      quorum.awaitEverywhere(quorum.commit("yesterday"));
      int restored = quorum.leader().id();
      quorum.appendAlone("never committed");
      quorum.kill(restored);
      copy("node" + restored, "backup");
      quorum.network.heal();
      long today = quorum.commit("today");
      quorum.start(restored, ALL);
      quorum.awaitEverywhere(today);
      quorum.awaitCaughtUp();

      quorum.kill(restored);
      copy("backup", "node" + restored);
      quorum.start(restored, ALL);
      quorum.awaitEverywhere(quorum.commit("next"));
      assertThat(quorum.node(restored).recorder().names())
          .containsExactly("yesterday", "today", "next");
    }
  }

  /// A leader of a later term would replace the voter's entries before any note is exchanged.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aVoterEndsIfTheMajorityHasGoneOnFromABackup(boolean isLeaderFirst) throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      backUpAndGoOn(quorum);
      quorum.kill(2);
      quorum.kill(3);
      quorum.stop(1); // A kill could come before it has noted its last commit.
      long term = QuorumDirectory.open(quorum.host, quorum.settings(1, ALL)).progress().term();
      copy("backup2", "node2");
      copy("backup3", "node3");
      quorum.startAll(new int[] {2, 3}, ALL);
      while (isLeaderFirst && quorum.leader().recorder().leadingEpoch() <= term) {
        quorum.kill(2);
        quorum.kill(3);
        quorum.startAll(new int[] {2, 3}, ALL);
      }
      quorum.awaitEverywhere(quorum.commit("another day"));
      quorum.awaitEverywhere(quorum.commit("and another"));

      quorum.network.loseNotesOf(isLeaderFirst ? 1 : -1);
      quorum.start(1, ALL);
      // Many attempts of the leader. None may succeed, however long this takes.
      quorum.host.clock().sleep(Duration.ofSeconds(isLeaderFirst ? 2 : 0));
      assertThat(quorum.node(1).recorder().names()).doesNotContain("another day");
      quorum.network.heal();
      while (quorum.failures.isEmpty()) {
        Thread.sleep(10);
      }
      // Its witnesses may notice first, or its state machine, at the next entry of the leader.
      assertThat(quorum.failures.getFirst()).hasMessageContaining("have continued from a backup");
      quorum.kill(1);
      quorum.failures.clear();
      quorum.commit("without 1");
    }
  }

  @Test
  void onlyTermsThatFitNoLogProveAFork() {
    TermIndex own = TermIndex.valueOf(5, 100);
    assertThat(
            List.of(
                own,
                TermIndex.valueOf(5, 200),
                TermIndex.valueOf(6, 101),
                TermIndex.valueOf(4, 99)))
        .noneMatch(snapshot -> CommittedEntries.isFork(own, snapshot));
    assertThat(
            List.of(
                TermIndex.valueOf(4, 200),
                TermIndex.valueOf(4, 100),
                TermIndex.valueOf(6, 100),
                TermIndex.valueOf(6, 99)))
        .allMatch(snapshot -> CommittedEntries.isFork(own, snapshot));
  }

  /// The majority is ahead in term and index, so the voter seems only to lag.
  @Test
  void metadataThatASnapshotOfARestoredMajorityReplacesCanBePutBack() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      backUpAndGoOn(quorum);
      quorum.kill(2);
      quorum.kill(3);
      quorum.stop(1);
      QuorumSettings settings = quorum.settings(1, ALL);
      long term = QuorumDirectory.open(quorum.host, settings).progress().term();
      copy("backup2", "node2");
      copy("backup3", "node3");
      quorum.startAll(new int[] {2, 3}, ALL);
      while (quorum.leader().recorder().leadingEpoch() <= term) {
        quorum.kill(2);
        quorum.kill(3);
        quorum.startAll(new int[] {2, 3}, ALL);
      }
      // More than a segment, so that the logs no longer reach back to the backup.
      for (int i = 0; i < 55; i++) {
        quorum.commit("r" + i, 20, 30_000);
      }
      // The leader may still be retrying its first entry, which voter 1 would rightly refuse.
      quorum.stop(2);
      quorum.stop(3);
      quorum.startAll(new int[] {2, 3}, ALL);
      quorum.network.loseNotesOf(1);
      quorum.start(1, ALL);
      quorum.awaitEverywhere(quorum.commit("another day"));
      assertThat(quorum.node(1).recorder().snapshots()).isPositive();
      for (int id = 1; id <= 3; id++) {
        quorum.kill(id);
      }

      Path copies =
          settings
              .directory()
              .resolve(settings.groupId().toString())
              .resolve(ReplacedMetadata.NAME);
      copy(copies.resolve(quorum.host.disk().list(copies).getFirst()).toString(), "kept");
      copy("kept", settings.directory().toString());
      copy("backup2", "node2");
      copy("backup3", "node3");
      quorum.network.heal();
      quorum.startAll(new int[] {1, 2}, ALL);
      quorum.await("voter 2 to know", () -> quorum.node(2).log().hasLostEntries());
      quorum.start(3, ALL);
      quorum.awaitEverywhere(quorum.commit("all"));
      assertThat(quorum.node(3).recorder().names()).containsExactly("yesterday", "today", "all");
    }
  }
}
