package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Deadline;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.log.MetadataLog;
import io.millrace.metadata.log.Quorum;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("slow")
class RatisMetadataLogTest {
  @TempDir Path directory;

  @Test
  void recordsArriveEverywhereInTheSameOrderAtTheOffsetsThatWerePromised() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.electAfter(
          Duration.ofSeconds(5)); // The test needs one leader, also on a busy machine.

      quorum.startAll(1, 2, 3);
      TestQuorum.Node leader = quorum.leader();
      int epoch = leader.recorder().leadingEpoch();
      long next = 0;
      for (int i = 0; i < 200; i++) {
        List<MetadataRecord> records = new ArrayList<>();
        for (int j = 0; j <= i % 3; j++) {
          records.add(Recorder.record("r" + next++));
        }
        assertThat(leader.log().append(epoch, records)).isEqualTo(next - 1);
      }
      quorum.awaitEverywhere(next - 1);
      for (int i = 0; i < next; i++) {
        assertThat(leader.recorder().names().get(i)).isEqualTo("r" + i);
      }
      quorum.assertAllEqual();
      assertThatThrownBy(() -> leader.log().append(epoch - 1, List.of(Recorder.record("x"))))
          .isInstanceOf(MetadataLog.NotLeaderException.class);
      for (TestQuorum.Node node : quorum.nodes.values()) {
        Quorum.Description seen = node.log().quorum().describe();
        assertThat(seen.leaderId()).isEqualTo(leader.id());
        assertThat(seen.leaderEpoch()).isEqualTo(epoch);
        assertThat(seen.highWatermark()).isEqualTo(next);
        assertThat(seen.voters()).isEqualTo(TestQuorum.voters(1, 2, 3));
      }
      quorum.awaitCaughtUp();
    }
  }

  @Test
  void anotherNodeLeadsWhenTheLeaderDiesAndNothingAcknowledgedIsLost() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.startAll(1, 2, 3);
      List<String> acknowledged = new ArrayList<>();
      for (int round = 0; round < 3; round++) {
        for (int i = 0; i < 20; i++) {
          String name = "r" + round + "-" + i;
          quorum.commit(name);
          acknowledged.add(name);
        }
        int dead = quorum.leader().id();
        quorum.kill(dead);
        quorum.commit("after " + round);
        acknowledged.add("after " + round);
        quorum.start(dead, TestQuorum.voters(1, 2, 3));
      }
      quorum.assertAllEqual();
      assertThat(quorum.node(1).recorder().names()).isEqualTo(acknowledged);
    }
  }

  @Test
  void aLeaderIsElectedAlthoughAVoteTakesLongerThanTheElectionTimeout() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.startAll(1, 2, 3);
      quorum.commit("before");
      quorum.network.delayVotes(Duration.ofMillis(800));
      quorum.kill(quorum.leader().id());
      quorum.commit("after");
      assertThat(quorum.leader().recorder().names()).contains("before", "after");
    }
  }

  @Test
  void theFirstLeaderIsElectedAlthoughAVoteTakesLongerThanTheElectionTimeout() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.network.delayVotes(Duration.ofMillis(800));
      quorum.startAll(1, 2, 3);
      quorum.commit("first");
      assertThat(quorum.leader().recorder().names()).contains("first");
    }
  }

  /// The election timeout alone would exceed the test's time limit.
  @Test
  void aLeaderWhoseMachineRefusesConnectionsIsReplacedAtOnce() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.electAfter(Duration.ofHours(1));
      TestQuorum.Node first = quorum.start(1, TestQuorum.voters(1));
      quorum.commit("alone");
      for (int id : List.of(2, 3)) {
        quorum.start(id, List.of());
        first.log().quorum().addVoter(TestQuorum.voter(id), Deadline.NEVER);
      }
      quorum.awaitEverywhere(quorum.commit("first"));
      // A connection may also end for other reasons.
      quorum.nodes.values().forEach(node -> node.log().onDisconnected());
      quorum.awaitEverywhere(quorum.commit("second"));
      assertThat(quorum.leader()).isEqualTo(first);

      quorum.kill(1);
      quorum.nodes.values().forEach(node -> node.log().onDisconnected());
      quorum.awaitEverywhere(quorum.commit("third"));
      quorum.assertAllEqual();
    }
  }

  @Test
  void everythingIsThereAfterAllStopped() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 30)) {
      quorum.startAll(1, 2, 3);
      for (int i = 0; i < 100; i++) {
        quorum.commit("r" + i);
      }
      int epoch = quorum.leader().recorder().leadingEpoch();
      for (int id : List.of(1, 2, 3)) {
        quorum.stop(id);
      }
      quorum.startAll(1, 2, 3);
      assertThat(quorum.commit("last")).isEqualTo(100);
      assertThat(quorum.leader().recorder().leadingEpoch()).isGreaterThan(epoch);
      quorum.assertAllEqual();
    }
  }

  @Test
  void aNodeThatWasAwayForLongGetsASnapshot() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      quorum.startAll(1, 2, 3);
      quorum.commit("first");
      int away = quorum.leader().id() % 3 + 1;
      quorum.kill(away);
      // More than a segment, so that the log no longer reaches back to that node's position.
      for (int i = 0; i < 40; i++) {
        quorum.commit("r" + i, 20, 30_000);
      }
      TestQuorum.Node back = quorum.start(away, TestQuorum.voters(1, 2, 3));
      quorum.assertAllEqual();
      assertThat(back.recorder().snapshots()).isPositive();
      quorum.commit("more");
      quorum.assertAllEqual();
      // The installed snapshot is enough to start from.
      quorum.kill(away);
      quorum.start(away, TestQuorum.voters(1, 2, 3));
      quorum.assertAllEqual();
    }
  }

  @Test
  void aLeaderReplacesItsDamagedSnapshotAndDoesNotSendIt() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      quorum.startAll(1, 2, 3);
      quorum.commit("first");
      int away = quorum.leader().id() % 3 + 1;
      quorum.kill(away);
      for (int i = 0; i < 45; i++) {
        quorum.commit("r" + i, 20, 30_000);
      }
      damageSnapshots(directory.toFile());
      quorum.commit("later");

      TestQuorum.Node back = quorum.start(away, TestQuorum.voters(1, 2, 3));
      quorum.assertAllEqual();
      assertThat(back.recorder().snapshots()).isPositive();
    }
  }

  /// The nodes run, and `Files.walk` would fail at a file that they rename or delete meanwhile.
  private static void damageSnapshots(File folder) throws IOException {
    for (File file : Objects.requireNonNullElse(folder.listFiles(), new File[0])) {
      if (file.getName().endsWith(".snapshot")) {
        try (FileChannel snapshot = FileChannel.open(file.toPath(), StandardOpenOption.WRITE)) {
          snapshot.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), snapshot.size() / 2);
        } catch (NoSuchFileException _) {
          // A newer snapshot has replaced it.
        }
      }
      damageSnapshots(file);
    }
  }

  /// It needs the stored users and ACLs to accept a leader.
  @Test
  void aRestartedVoterHasItsCommittedRecordsWithoutALeader() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.startAll(1, 2, 3);
      quorum.awaitEverywhere(quorum.commit("a new password"));
      List<String> before = quorum.node(1).recorder().names();
      quorum.stop(1);
      quorum.kill(2);
      quorum.kill(3);

      assertThat(quorum.start(1, TestQuorum.voters(1, 2, 3)).recorder().names()).isEqualTo(before);
    }
  }

  /// A megabyte a second, so the backlog takes several times the timeout of a small request.
  @Test
  void aVoterCatchesUpOverASlowLink() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.startAll(1, 2, 3);
      quorum.commit("first");
      int away = quorum.leader().id() % 3 + 1;
      quorum.kill(away);
      for (int i = 0; i < 5; i++) {
        quorum.commit("r" + i, 20, 30_000);
      }
      quorum.network.limitTo(1 << 20);

      quorum.start(away, TestQuorum.voters(1, 2, 3));
      quorum.assertAllEqual();
    }
  }

  /// Each of them has written a first entry of its own.
  @Test
  void aQuorumWhoseFirstLeadersFailedBegins() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.network.loseEntries();
      quorum.startAll(1, 2, 3);
      Set<Integer> leaders = new TreeSet<>();
      quorum.await(
          "two leaders",
          () -> {
            for (TestQuorum.Node node : quorum.nodes.values()) {
              if (node.log().quorum().describe().leaderId() == node.id()) {
                leaders.add(node.id());
              }
            }
            return leaders.size() > 1;
          });
      quorum.network.heal();
      quorum.awaitEverywhere(quorum.commit("first"));
      quorum.assertAllEqual();
    }
  }

  @Test
  void aMinorityCommitsNothing() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.startAll(1, 2, 3);
      quorum.commit("first");
      quorum.awaitEverywhere(0);
      TestQuorum.Node old = quorum.leader();
      int epoch = old.recorder().leadingEpoch();
      List<TestQuorum.Node> others = new ArrayList<>(quorum.nodes.values());
      others.remove(old);
      quorum.network.isolate(old.id(), others.stream().map(TestQuorum.Node::id).toList());
      long offset = old.log().append(epoch, List.of(Recorder.record("lost")));
      assertThat(old.recorder().awaitCommitted(offset, epoch)).isFalse();
      TestQuorum.Node successor = quorum.leaderAmong(others);
      assertThat(old.log().quorum().hasLeaderLease()).isFalse();
      quorum.await("a lease", successor.log().quorum()::hasLeaderLease);
      int newEpoch = successor.recorder().leadingEpoch();
      assertThat(newEpoch).isGreaterThan(epoch);
      long kept = successor.log().append(newEpoch, List.of(Recorder.record("kept")));
      successor.recorder().awaitOffset(kept);
      quorum.network.heal();
      quorum.awaitEverywhere(kept);
      quorum.assertAllEqual();
      assertThat(old.recorder().names()).containsExactly("first", "kept");
    }
  }

  /// As when the others' processes are stopped for a while, one after the other: the leader always
  /// has a majority. Later they elect another one, which the old leader learns of only from
  /// responses.
  @Test
  void aLeaderWhoseVotersWereSilentNoticesThatTheyFollowAnother() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.startAll(1, 2, 3);
      quorum.awaitEverywhere(quorum.commit("first"));
      TestQuorum.Node old = leaderThatOutlastsSilences(quorum);
      List<TestQuorum.Node> others = new ArrayList<>(quorum.nodes.values());
      others.remove(old);

      others.forEach(other -> quorum.network.silence(other.id(), old.id()));
      // It transfers leadership first, and then waits in vain for its successor. By the timeout it
      // may have noticed by itself that it no longer leads.
      assertThatThrownBy(
              () ->
                  old.log()
                      .quorum()
                      .removeVoter(
                          old.id(),
                          new Uuid(5, old.id()),
                          quorum.host.clock().deadlineIn(Duration.ofSeconds(1))))
          .isInstanceOfSatisfying(
              CommandFailedException.class,
              e ->
                  assertThat(e.error())
                      .isIn(ErrorCode.REQUEST_TIMED_OUT, ErrorCode.NOT_CONTROLLER));
      quorum.await("the old leader to give up", () -> old.recorder().leadingEpoch() < 0);
      quorum.network.heal();
      quorum.awaitEverywhere(quorum.commit("last"));
      quorum.assertAllEqual();
    }
  }

  /// Silences each follower in turn. On a busy machine the other one may miss its deadline too, and
  /// the leader rightly steps down. Then its successor is tried.
  private static TestQuorum.Node leaderThatOutlastsSilences(TestQuorum quorum) throws Exception {
    for (int attempt = 0; attempt < 5; attempt++) {
      TestQuorum.Node leader = quorum.leader();
      int epoch = leader.recorder().leadingEpoch();
      for (TestQuorum.Node other : List.copyOf(quorum.nodes.values())) {
        if (other.id() != leader.id()) {
          int before = quorum.network.unansweredCount();
          quorum.network.silence(leader.id(), other.id());
          quorum.await("silence", () -> quorum.network.unansweredCount() > before);
          quorum.network.heal();
          quorum.awaitEverywhere(
              quorum.commit("after silence %d of %d".formatted(attempt, other.id())));
        }
      }
      if (epoch >= 0 && leader.recorder().leadingEpoch() == epoch) {
        return leader;
      }
    }
    throw new AssertionError("no leader has outlasted the silence of one follower");
  }

  @Test
  void votersAreAddedAndRemoved() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      quorum.electAfter(Duration.ofSeconds(3));
      TestQuorum.Node first = quorum.start(1, TestQuorum.voters(1));
      for (int i = 0; i < 60; i++) {
        quorum.commit("r" + i);
      }
      for (int id : List.of(2, 3)) {
        quorum.start(id, List.of());
        first.log().quorum().addVoter(TestQuorum.voter(id), Deadline.NEVER);
        quorum.commit("with " + id);
        assertThat(quorum.node(id).recorder().snapshots()).isPositive();
      }
      quorum.assertAllEqual();
      Quorum.Description all = first.log().quorum().describe();
      assertThat(all.voters()).isEqualTo(TestQuorum.voters(1, 2, 3));
      assertFails(
          ErrorCode.DUPLICATE_VOTER,
          () -> first.log().quorum().addVoter(TestQuorum.voter(2), Deadline.NEVER));
      assertFails(
          ErrorCode.VOTER_NOT_FOUND,
          () -> first.log().quorum().removeVoter(2, Uuid.ZERO, Deadline.NEVER));

      // The leader itself: it hands over, and the next one removes it.
      assertFails(
          ErrorCode.NOT_CONTROLLER,
          () -> first.log().quorum().removeVoter(1, new Uuid(5, 1), Deadline.NEVER));
      quorum.await("another leader", () -> first.recorder().leadingEpoch() < 0);
      TestQuorum.Node second = quorum.leader();
      assertThat(second.id()).isNotEqualTo(1);
      second.log().quorum().removeVoter(1, new Uuid(5, 1), Deadline.NEVER);
      quorum.commit("without 1");
      assertThat(second.log().quorum().describe().voters()).isEqualTo(TestQuorum.voters(2, 3));
      quorum.assertAllEqual();
    }
  }

  @Test
  void votersMayAllMoveToOtherAddresses() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      quorum.startAll(1, 2, 3);
      quorum.awaitEverywhere(quorum.commit("before"));
      for (int id : List.of(1, 2, 3)) {
        quorum.stop(id);
      }
      quorum.network.moveTo(".example");
      for (int id : List.of(1, 2, 3)) {
        quorum.start(id, TestQuorum.voters(1, 2, 3));
      }
      quorum.awaitEverywhere(quorum.commit("after"));

      // A node that joins later knows only the addresses stored in the quorum.
      TestQuorum.Node later = quorum.start(4, List.of());
      Quorum.Voter voter = quorum.network.whereItIs(TestQuorum.voter(4));
      quorum.leader().log().quorum().addVoter(voter, Deadline.NEVER);
      List<Quorum.Voter> all =
          TestQuorum.voters(1, 2, 3, 4).stream().map(quorum.network::whereItIs).toList();
      quorum.await("the new addresses", () -> later.log().quorum().describe().voters().equals(all));
      quorum.kill(quorum.leader().id());
      quorum.awaitEverywhere(quorum.commit("last"));
      quorum.assertAllEqual();
    }
  }

  @Test
  void aNodeThatIsNotReadyDoesNotKeepTheLeaderBusy() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      TestQuorum.Node leader = quorum.start(1, TestQuorum.voters(1));
      for (int i = 0; i < 30; i++) {
        quorum.commit("r" + i);
      }
      var _ = quorum.open(2, List.of());
      long beginNs = System.nanoTime();
      Deadline soon = quorum.host.clock().deadlineIn(Duration.ofMillis(300));
      assertFails(
          ErrorCode.REQUEST_TIMED_OUT,
          () -> leader.log().quorum().addVoter(TestQuorum.voter(2), soon));
      int attempts = quorum.network.snapshotCount();
      Duration taken = Duration.ofNanos(System.nanoTime() - beginNs);
      assertThat((long) attempts).isLessThan(taken.dividedBy(QuorumRpc.RETRY_PAUSE) + 2);
    }
  }

  @Test
  void aRemovedVoterFollowsUntilItIsAddedAgain() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      quorum.startAll(1, 2, 3, 4);
      quorum.commit("first");
      int removed = quorum.leader().id() % 4 + 1;
      Uuid directoryId = new Uuid(5, removed);
      quorum.leader().log().quorum().removeVoter(removed, directoryId, Deadline.NEVER);
      quorum.commit("observed");
      quorum.assertAllEqual();
      quorum.await(
          "an observer",
          () ->
              quorum.leaderNow().stream()
                  .flatMap(leader -> leader.log().quorum().describe().observers().stream())
                  .anyMatch(observer -> observer.nodeId() == removed));

      // It hears from no leader for a while, and must not become a candidate.
      quorum.kill(quorum.leader().id());
      quorum.commit("of another leader");
      quorum.assertAllEqual();
      quorum.kill(removed);
      quorum.commit("while it is away");
      quorum.start(removed, TestQuorum.voters(1, 2, 3, 4));
      quorum.assertAllEqual();

      quorum.leader().log().quorum().addVoter(TestQuorum.voter(removed), Deadline.NEVER);
      Quorum.Description all = quorum.leader().log().quorum().describe();
      assertThat(all.voters()).isEqualTo(TestQuorum.voters(1, 2, 3, 4));
      assertThat(all.observers()).isEmpty();
      // One of the four is down: the others are a majority only with its vote.
      quorum.commit("last");
      quorum.assertAllEqual();
    }
  }

  /// Has the leader remove the other running node. Returns the error.
  private static ErrorCode removeOther(TestQuorum quorum) throws Exception {
    TestQuorum.Node leader = quorum.leader();
    int other =
        quorum.nodes.keySet().stream().filter(id -> id != leader.id()).findFirst().orElseThrow();
    Deadline soon = quorum.host.clock().deadlineIn(Duration.ofSeconds(2));
    try {
      leader.log().quorum().removeVoter(other, new Uuid(5, other), soon);
      return ErrorCode.NONE;
    } catch (CommandFailedException e) {
      return e.error();
    }
  }

  @Test
  void aVoterThatTheOthersNeedIsNotRemoved() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.startAll(1, 2, 3);
      quorum.commit("first");
      quorum.kill(quorum.leader().id() % 3 + 1);
      ErrorCode error;
      do { // on a busy machine the other one may lead meanwhile
        error = removeOther(quorum);
      } while (error == ErrorCode.NOT_CONTROLLER);
      assertThat(error).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
      quorum.commit("second");
      quorum.assertAllEqual();
    }
  }

  /// The change is in the logs of the leader and of the node that it removes, and in no other.
  @Test
  void aLeaderIsElectedInTheMiddleOfARemoval() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.startAll(1, 2, 3);
      quorum.awaitEverywhere(quorum.commit("first"));
      TestQuorum.Node leader = quorum.leader();
      int removed = leader.id() % 3 + 1;
      int third = removed % 3 + 1;
      quorum.network.cut(leader.id(), third);
      Deadline soon = quorum.host.clock().deadlineIn(Duration.ofMillis(200));
      assertFails(
          ErrorCode.REQUEST_TIMED_OUT,
          () -> leader.log().quorum().removeVoter(removed, new Uuid(5, removed), soon));
      quorum.kill(leader.id());
      quorum.network.heal();

      quorum.start(leader.id(), TestQuorum.voters(1, 2, 3));
      quorum.awaitEverywhere(quorum.commit("second"));
      quorum.assertAllEqual();
    }
  }

  private interface Action {
    void run() throws Exception;
  }

  private static void assertFails(ErrorCode error, Action action) {
    assertThatThrownBy(action::run)
        .isInstanceOfSatisfying(
            CommandFailedException.class, e -> assertThat(e.error()).isEqualTo(error));
  }

  @Test
  void aLoneNodeBecomesTheFirstVoter() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      QuorumSettings settings = quorum.settings(1, TestQuorum.voters(1));
      Files.createDirectories(directory.resolve("node1"));
      RatisMetadataLog.format(
          quorum.host,
          settings,
          new MetadataLog.Snapshot(
              2, 7, List.of(Recorder.record("a"), Recorder.record("b"), Recorder.record("c"))));
      TestQuorum.Node first = quorum.start(1, TestQuorum.voters(1));
      assertThat(first.recorder().names()).containsExactly("a", "b", "c");
      assertThat(quorum.commit("d")).isEqualTo(3);
      assertThat(first.recorder().leadingEpoch()).isGreaterThan(7);
      quorum.start(2, List.of());
      first.log().quorum().addVoter(TestQuorum.voter(2), Deadline.NEVER);
      quorum.assertAllEqual();
    }
  }
}
