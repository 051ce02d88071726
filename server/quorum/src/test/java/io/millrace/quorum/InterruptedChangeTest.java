package io.millrace.quorum;

import static io.millrace.quorum.TestQuorum.division;
import static io.millrace.quorum.TestQuorum.header;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Deadline;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.log.Quorum;
import io.millrace.metadata.log.Quorum.Voter;
import io.millrace.quorum.engine.EngineInternals;
import io.millrace.quorum.engine.SnapshotVoters;
import java.lang.reflect.Method;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A change of the voters is interrupted. The next leader needs the vote of a node whose own log
/// does not have it as a full voter.
@Timeout(300)
@Tag("slow")
final class InterruptedChangeTest {
  private static final Voter SECOND = TestQuorum.voter(2);
  private static final Voter THIRD = TestQuorum.voter(3);

  @TempDir private Path directory;

  @Test
  void aNodeThatIsBeingAddedVotes() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      Quorum first = startTwo(quorum);
      // Node 2 gets the entry that has both sets of voters, but not the one that ends the change.
      quorum.network.loseEntriesIf(
          entry ->
              entry.getConfigurationEntry().getPeersCount() == 2
                  && entry.getConfigurationEntry().getOldPeersCount() == 0);
      var adding =
          quorum
              .host
              .tasks()
              .startDedicated(
                  "add",
                  () ->
                      assertThatThrownBy(() -> first.addVoter(SECOND, Deadline.NEVER))
                          .isInstanceOf(CommandFailedException.class));
      // Without a majority the leader steps down.
      adding.join();

      restartBoth(quorum);
      assertThat(quorum.leader().log().quorum().describe().voters()).hasSize(2);
    }
  }

  @Test
  void aNodeThatIsBeingRemovedVotes() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      Quorum first = startTwo(quorum);
      first.addVoter(SECOND, Deadline.NEVER);
      quorum.network.cut(2, 1);
      assertThatThrownBy(() -> first.removeVoter(2, SECOND.directoryId(), Deadline.NEVER))
          .isInstanceOf(CommandFailedException.class);

      restartBoth(quorum);
    }
  }

  /// After a restart the engine of an observer has the role of a listener.
  @Test
  void aRestartedObserverThatIsBeingAddedVotes() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.startAll(1, 2, 3);
      makeThirdAnObserver(quorum);
      quorum.kill(3);
      quorum.start(3, List.of());
      addThirdWithoutLastEntry(quorum);
      quorum.kill(quorum.leader().id());
      quorum.network.heal();

      quorum.commit("after");
      quorum.assertAllEqual();
    }
  }

  /// The last entry of the change arrives while the node's election timer waits for the monitor.
  @Test
  void aRestartedObserverIsAddedWhileItsTimerExpires() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.startAll(1, 2, 3);
      makeThirdAnObserver(quorum);
      quorum.kill(3);
      RaftServer.Division third = division(quorum.start(3, List.of()));
      addThirdWithoutLastEntry(quorum);
      RaftServer.Division leader = division(quorum.leader());
      long last = leader.getRaftConf().getLogEntryIndex();
      quorum.await("the entries before the last", () -> third.getRaftLog().getNextIndex() == last);
      var request =
          AppendEntriesRequestProto.newBuilder()
              .setServerRequest(header(leader, third))
              .setLeaderTerm(leader.getInfo().getCurrentTerm())
              .setPreviousLog(leader.getRaftLog().getTermIndex(last - 1).toProto())
              .addEntries(leader.getRaftLog().get(last))
              .build();

      synchronized (third) {
        var timer =
            (AtomicReference<?>)
                EngineInternals.field(EngineInternals.field(third, "role"), "followerState");
        if (timer.get() instanceof Thread thread) {
          quorum.await("the timer", () -> thread.getState() == Thread.State.BLOCKED);
        }
        var _ = quorum.node(3).log().answer(RpcMessage.request(RpcMessage.APPEND_ENTRIES, request));
      }

      assertThat(third.getRaftConf().getLogEntryIndex()).isEqualTo(last);
      quorum.network.heal();
      quorum.awaitEverywhere(quorum.commit("after"));
    }
  }

  /// Node 3 knows neither that it is a voter, nor the candidate.
  @Test
  void aNodeThatDiedWhileItWasAddedVotesForALaterVoter() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      Quorum first = startTwo(quorum);
      first.addVoter(SECOND, Deadline.NEVER);
      quorum.start(3, List.of());
      addThirdWithoutLastEntry(quorum);
      quorum.kill(3);
      quorum.network.heal();
      leaveFourthAlone(quorum);
      quorum.start(3, List.of());

      quorum.commit("elected by 3 and 4");
      quorum.assertAllEqual();
    }
  }

  /// Node 3 runs all along, and takes itself for an observer of a leader that has gone.
  @Test
  void anObserverThatWasCutOffWhileItWasAddedVotesForALaterVoter() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.startAll(1, 2, 3);
      makeThirdAnObserver(quorum);
      long end = quorum.leader().log().flushedIndex();
      quorum.network.loseEntriesTo(
          id -> id == 3,
          entry ->
              entry.getIndex() > end
                  && entry.getConfigurationEntry().getOldPeersCount() == 2
                  && entry.getConfigurationEntry().getPeersCount() == 3);
      quorum.change(leader -> leader.addVoter(THIRD, Deadline.NEVER));
      quorum.network.isolate(3, List.of(1, 2, 4));
      leaveFourthAlone(quorum);
      quorum.network.heal();

      quorum.commit("elected by 3 and 4");
      quorum.assertAllEqual();
    }
  }

  /// A removed voter cannot be elected. With the longest log it would also reject all candidates.
  @Test
  void theRemovedNodeIsNotTheOnlyOneToLearnOfItsRemoval() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.electAfter(Duration.ofSeconds(2));
      quorum.startAll(1, 2, 3, 4);
      quorum.awaitEverywhere(quorum.commit("with four"));
      TestQuorum.Node leader = quorum.leader();
      Voter leaving = TestQuorum.voter(leader.id() % 4 + 1);
      quorum.network.loseEntriesTo(
          id -> id != leaving.nodeId(),
          entry -> entry.getConfigurationEntry().getOldPeersCount() > 0);
      assertThatThrownBy(
              () ->
                  leader
                      .log()
                      .quorum()
                      .removeVoter(leaving.nodeId(), leaving.directoryId(), Deadline.NEVER))
          .isInstanceOf(CommandFailedException.class);
      quorum.kill(leader.id());
      quorum.network.heal();

      quorum.commit("after");
      quorum.assertAllEqual();
    }
  }

  /// The engine adopts the voters of a snapshot, and then writes them to a file. Here that write
  /// blocks until the election timer has expired.
  @Test
  void aNodeThatLearnsOfItsRemovalFromASnapshotSurvivesASlowDisk() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      quorum.startAll(1, 2, 3);
      quorum.awaitEverywhere(quorum.commit("with three"));
      quorum.network.isolate(3, List.of(1, 2));
      Path pipe = blockNextConfiguration(quorum);
      quorum.change(leader -> leader.removeVoter(3, THIRD.directoryId(), Deadline.NEVER));
      for (int i = 0; i < 100; i++) {
        quorum.commit("without three " + i);
      }
      quorum.network.heal();
      RaftServer.Division third = division(quorum.node(3));
      try {
        quorum.await(
            "the election timeout of a node that is no voter",
            () -> third.getRaftConf().getPeer(third.getId()) == null && isCandidate(third));
      } finally {
        unblock(pipe);
      }

      quorum.commit("after");
      quorum.assertAllEqual();
    }
  }

  /// With the earlier voters, this node and one other would be a majority of five.
  @Test
  void theEntriesAfterASnapshotDoNotBringEarlierVotersBack() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 100)) {
      addFourthWithoutThird(quorum);
      long large = quorum.commit("an append of its own", 200, 1_000);
      quorum.commit("another one", 200, 1_000);
      long last = division(quorum.leader()).getRaftLog().getNextIndex() - 1;
      quorum.start(5, List.of());
      quorum.change(leader -> leader.addVoter(TestQuorum.voter(5), Deadline.NEVER));
      quorum.network.loseEntriesTo(id -> id == 3, entry -> entry.getIndex() > last);

      TestQuorum.Node third = quorum.start(3, TestQuorum.voters(1, 2, 3));
      quorum.await("entries after the snapshot", () -> third.recorder().size() > large);

      assertThat(third.log().quorum().describe().voters()).contains(TestQuorum.voter(4));
      quorum.network.heal();
      quorum.commit("after");
      quorum.assertAllEqual();
    }
  }

  /// The node may be killed between the two.
  @Test
  void theVotersOfASnapshotAreStoredBeforeIt() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 100)) {
      addFourthWithoutThird(quorum);
      quorum.network.isolate(3, List.of(1, 2, 4));
      RaftServer.Division third = division(quorum.start(3, TestQuorum.voters(1, 2, 3)));
      Path pipe = blockNextConfiguration(quorum);
      quorum.network.heal();
      try {
        quorum.await("the new voters", () -> third.getRaftConf().getCurrentPeers().size() == 4);

        assertThat(third.getRaftLog().getSnapshotIndex()).isNegative();
      } finally {
        unblock(pipe);
      }
      quorum.commit("after");
      quorum.assertAllEqual();
    }
  }

  /// They would replace the stored voters, and then be discarded by the next append.
  @Test
  void theVotersOfADeclinedSnapshotAreNotTaken() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 100)) {
      TestQuorum.Node node = quorum.start(1, TestQuorum.voters(1));
      quorum.commit("after the snapshot");
      var request = InstallSnapshotRequestProto.newBuilder().setLeaderTerm(1_000);
      request.getSnapshotChunkBuilder().setDone(true).getTermIndexBuilder().setTerm(1).setIndex(0);
      request.getLastRaftConfigurationLogEntryProtoBuilder().setIndex(1_000);

      assertThat(SnapshotVoters.requestsFor(division(node), request.build()))
          .singleElement()
          .matches(each -> !each.hasLastRaftConfigurationLogEntryProto());
    }
  }

  /// The first node was restarted during a snapshot, and the next append discards its voters. In
  /// its settings it is the only voter.
  @Test
  void aNodeWhoseStoredVotersWereDiscardedDoesNotElectItself() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      startTwo(quorum).addVoter(SECOND, Deadline.NEVER);
      quorum.awaitEverywhere(quorum.commit("with two"));
      quorum.kill(2);
      quorum.kill(1);
      TestQuorum.Node node = quorum.start(1, TestQuorum.voters(1));
      RaftServer.Division first = division(node);
      Object state = EngineInternals.field(first, "state");
      Method discard = EngineInternals.method(state, "truncate", long.class);

      ((Membership) EngineInternals.field(node.log(), "membership"))
          .whileVotersChange(() -> assertThatCode(() -> discard.invoke(state, 0)))
          .doesNotThrowAnyException();

      assertThat(first.getRaftConf().getCurrentPeers()).hasSize(1);
      Object role = EngineInternals.field(first, "role");
      assertThat((AtomicBoolean) EngineInternals.field(role, "pauseLeaderElection")).isTrue();
    }
  }

  /// The third node then needs a snapshot: a new term begins a segment, and the one before it goes.
  private static void addFourthWithoutThird(TestQuorum quorum) throws Exception {
    quorum.startAll(1, 2, 3);
    quorum.awaitEverywhere(quorum.commit("with three"));
    quorum.kill(3);
    quorum.start(4, List.of());
    quorum.change(leader -> leader.addVoter(TestQuorum.voter(4), Deadline.NEVER));
    int former = quorum.leader().id();
    quorum.kill(former);
    quorum.start(former, List.of());
    for (int i = 0; i < 110; i++) {
      quorum.commit("with four " + i);
    }
    for (TestQuorum.Node node : quorum.nodes.values()) {
      RaftServer.Division division = division(node);
      quorum.await("a shorter log", () -> division.getRaftLog().getStartIndex() > 0);
    }
  }

  private static void unblock(Path pipe) throws Exception {
    try (var _ = FileChannel.open(pipe, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      Files.deleteIfExists(pipe); // The engine may have deleted it, after its write has failed.
    }
  }

  /// A voter may not begin an election while it stores a snapshot. It must begin one afterwards.
  @Test
  void anElectionThatWasPutOffBeginsLater() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.startAll(1, 2, 3);
      quorum.awaitEverywhere(quorum.commit("with three"));
      TestQuorum.Node leader = quorum.leader();
      putOffElections(
          quorum,
          leader,
          quorum.nodes.values().stream().filter(each -> !each.equals(leader)).toList());

      quorum.commit("after");
      quorum.assertAllEqual();
    }
  }

  /// Keeps a change in progress on each of `nodes` while the leader dies and the election timers
  /// expire.
  private static void putOffElections(
      TestQuorum quorum, TestQuorum.Node leader, List<TestQuorum.Node> nodes) throws Exception {
    if (nodes.isEmpty()) {
      quorum.kill(leader.id());
      for (TestQuorum.Node node : quorum.nodes.values()) {
        RaftServer.Division division = division(node);
        // On a busy machine an election may have come first.
        quorum.await("a timeout", () -> isCandidate(division) || quorum.leaderNow().isPresent());
      }
      return;
    }
    var membership = (Membership) EngineInternals.field(nodes.getFirst().log(), "membership");
    List<TestQuorum.Node> others = nodes.subList(1, nodes.size());
    membership
        .whileVotersChange(() -> assertThatCode(() -> putOffElections(quorum, leader, others)))
        .doesNotThrowAnyException();
  }

  /// The engine changes its role and begins the election under this monitor.
  private static boolean isCandidate(RaftServer.Division division) {
    synchronized (division) {
      return division.getInfo().isCandidate();
    }
  }

  private static Path blockNextConfiguration(TestQuorum quorum) throws Exception {
    QuorumSettings settings = quorum.settings(3, List.of());
    Path pipe = settings.directory().resolve(settings.groupId() + "/current/raft-meta.conf.tmp");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    return pipe;
  }

  private static void makeThirdAnObserver(TestQuorum quorum) throws Exception {
    quorum.commit("with three");
    quorum.change(leader -> leader.removeVoter(3, THIRD.directoryId(), Deadline.NEVER));
    quorum.await(
        "the observer",
        () ->
            quorum
                .leaderNow()
                .filter(each -> !each.log().quorum().describe().observers().isEmpty())
                .isPresent());
    quorum.awaitEverywhere(quorum.commit("observed"));
  }

  /// Makes 1, 3 and 4 the voters without the help of node 3, and kills the nodes 1 and 2.
  private static void leaveFourthAlone(TestQuorum quorum) throws Exception {
    TestQuorum.Node fourth = quorum.start(4, List.of());
    quorum.change(leader -> leader.addVoter(TestQuorum.voter(4), Deadline.NEVER));
    quorum.change(leader -> leader.removeVoter(2, SECOND.directoryId(), Deadline.NEVER));
    quorum.kill(2);
    long offset = quorum.commit("replaced");
    quorum.await("the last record on node 4", () -> fourth.recorder().size() > offset);
    quorum.kill(1);
  }

  private static void addThirdWithoutLastEntry(TestQuorum quorum) throws Exception {
    long end = quorum.leader().log().flushedIndex();
    quorum.network.loseEntriesTo(
        id -> id == 3,
        entry ->
            entry.getIndex() > end
                && entry.getConfigurationEntry().getPeersCount() == 3
                && entry.getConfigurationEntry().getOldPeersCount() == 0);
    quorum.change(leader -> leader.addVoter(THIRD, Deadline.NEVER));
  }

  private static Quorum startTwo(TestQuorum quorum) throws Exception {
    quorum.electAfter(Duration.ofSeconds(2));
    Quorum first = quorum.start(1, TestQuorum.voters(1)).log().quorum();
    quorum.commit("alone");
    quorum.start(2, List.of());
    return first;
  }

  private static void restartBoth(TestQuorum quorum) throws Exception {
    quorum.kill(2);
    quorum.kill(1);
    quorum.network.heal();
    quorum.start(2, List.of());
    quorum.start(1, TestQuorum.voters(1));
    quorum.commit("after");
    quorum.assertAllEqual();
  }
}
