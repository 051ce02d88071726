package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Deadline;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.log.Quorum;
import io.millrace.metadata.log.Quorum.Voter;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node that was removed from the voters gets the metadata, whatever has happened while it was
/// down. Node 1 leads at first.
@Timeout(300)
@Tag("slow")
final class FormerVoterTest {
  private static final Voter SECOND = TestQuorum.voter(2);

  @TempDir private Path directory;

  @Test
  void itWasDroppedAsAnObserver() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      Quorum leader = startWithObserver(quorum);
      quorum.stop(2);
      // A promotion begins like this, and may then fail.
      leader.removeVoter(2, SECOND.directoryId(), Deadline.NEVER);
      quorum.commit("while it is down");
      quorum.start(2, List.of());

      quorum.assertAllEqual();
    }
  }

  @Test
  void itDiffersFromANodeWithANewDirectory() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      Quorum leader = startWithObserver(quorum);
      quorum.start(3, List.of()).log().setLogDirectoryId(new Uuid(7, 8));

      List<Quorum.Candidate> seen = new ArrayList<>();
      Quorum.Admission refusal =
          candidate -> {
            seen.add(candidate);
            throw new CommandFailedException(ErrorCode.INVALID_VOTER_KEY, "refused");
          };

      for (Voter node : TestQuorum.voters(3, 2)) {
        assertThatThrownBy(() -> leader.addVoter(node, refusal, Deadline.NEVER))
            .hasMessage("refused");
      }

      assertThat(seen)
          .containsExactly(
              new Quorum.Candidate(true, true, new Uuid(7, 8)),
              new Quorum.Candidate(false, true, Uuid.ZERO));
      assertThat(leader.describe().voters()).hasSize(1);
    }
  }

  @Test
  void itKeepsItsPlaceAgainstAnotherProcessWithItsId() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      Quorum leader = startWithObserver(quorum);
      Voter twin = new Voter(2, SECOND.directoryId(), SECOND.listener(), "twin", SECOND.port());
      quorum.network.twins.add(twin);

      assertThatThrownBy(() -> leader.addVoter(twin, Deadline.NEVER))
          .hasMessageContaining("Node 2 is running at");

      assertThat(leader.isAdding(2)).isFalse();
      quorum.commit("afterwards");
      quorum.assertAllEqual();
    }
  }

  @Test
  void itDiffersFromTheVoterOfAnotherQuorum() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      Quorum leader = quorum.start(1, TestQuorum.voters(1)).log().quorum();
      quorum.commit("alone");
      Quorum other = quorum.start(2, TestQuorum.voters(2)).log().quorum();
      assertThatThrownBy(() -> leader.addVoter(SECOND, Deadline.NEVER))
          .hasMessageContaining("belongs to another quorum");
      assertThat(leader.describe().voters()).containsExactly(TestQuorum.voter(1));
      assertThat(other.describe().voters()).containsExactly(SECOND);
    }
  }

  @Test
  void itDiffersFromAVoterWhoseQuorumHasNoLeader() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      quorum.startAll(2, 3);
      quorum.awaitEverywhere(quorum.commit("theirs"));
      quorum.stop(2);
      quorum.stop(3);
      Quorum leader = quorum.start(1, TestQuorum.voters(1)).log().quorum();
      for (int i = 0; i < 10; i++) {
        quorum.commit("ours" + i);
      }
      quorum.start(2, TestQuorum.voters(2, 3));
      assertThatThrownBy(() -> leader.addVoter(SECOND, Deadline.NEVER))
          .hasMessageContaining("belongs to another quorum");
    }
  }

  @Test
  void aFounderWithANewDirectoryDoesNotLeadTheQuorumOfItsPast() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 1000)) {
      Voter founder = TestQuorum.voter(1);
      quorum.start(1, List.of(founder));
      // More than one request holds.
      for (int i = 0; i < 3; i++) {
        quorum.commit("alone" + i, EngineSettings.LARGEST_CONTENT / 40_000, 20_000);
      }
      Quorum second = quorum.start(2, List.of()).log().quorum();
      quorum.change(leader -> leader.addVoter(SECOND, Deadline.NEVER));
      quorum.change(leader -> leader.removeVoter(1, founder.directoryId(), Deadline.NEVER));
      quorum.await("an observer", () -> !second.describe().observers().isEmpty());
      quorum.stop(1);
      QuorumDirectory.delete(quorum.host.disk(), quorum.settings(1, List.of()).directory());
      quorum.network.loseEntriesIf(entry -> entry.getConfigurationEntry().getPeersCount() > 1);
      RatisMetadataLog wiped = quorum.start(1, List.of()).log();
      quorum.await("the first entries", () -> wiped.flushedIndex() > 0);
      quorum.network.isolate(1, List.of(2));
      quorum.stop(1);
      TestQuorum.Node alone = quorum.start(1, List.of(founder));
      assertThat(alone.log().quorum().describe().voters()).containsExactly(founder);
      // Several election timeouts.
      quorum.host.clock().sleep(Duration.ofSeconds(2));
      assertThat(alone.recorder().leadingEpoch()).isNegative();
      quorum.network.heal();
      quorum.change(leader -> leader.addVoter(founder, Deadline.NEVER));
      quorum.change(leader -> leader.removeVoter(2, SECOND.directoryId(), Deadline.NEVER));
      quorum.commit("alone again");
      assertThat(quorum.leader().id()).isEqualTo(1);
    }
  }

  /// The leader sends entries to a known observer without asking for its history.
  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void itEndsIfItHasFoundedAQuorumMeanwhile(int ownRecords) throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 1000)) {
      quorum.start(1, TestQuorum.voters(1));
      quorum.commit("ours", 10, 1);
      quorum.start(2, List.of());
      quorum.change(leader -> leader.addVoter(SECOND, Deadline.NEVER));
      quorum.change(leader -> leader.removeVoter(2, SECOND.directoryId(), Deadline.NEVER));
      quorum.await(
          "an observer", () -> !quorum.node(1).log().quorum().describe().observers().isEmpty());
      for (int i = 0; i < 3 * Leader.MAX_UNCOMMITTED; i++) {
        quorum.commit("later" + i);
      }
      quorum.stop(2);
      quorum.stop(1);
      QuorumDirectory.delete(quorum.host.disk(), quorum.settings(2, List.of()).directory());
      quorum.start(2, List.of(SECOND));
      quorum.commit("theirs", ownRecords, 1);
      quorum.start(1, TestQuorum.voters(1));
      while (quorum.failures.isEmpty()) {
        quorum.host.clock().sleep(QuorumRpc.RETRY_PAUSE);
      }
      quorum.kill(2);
      assertThat(quorum.failures.removeFirst()).hasMessageContaining("differs from the leader's");
      quorum.commit("afterwards");
    }
  }

  @Test
  void itHasAnotherAddress() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      var _ = startWithObserver(quorum);
      quorum.stop(2);
      quorum.network.move(2, ".example");
      quorum.commit("while it is down");
      quorum.start(2, List.of());

      quorum.assertAllEqual();
    }
  }

  @Test
  void itKnowsNeitherItsRemovalNorTheLeader() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      quorum.electAfter(Duration.ofSeconds(3));
      Quorum first = quorum.start(1, TestQuorum.voters(1)).log().quorum();
      quorum.commit("alone");
      for (int id : List.of(2, 3)) {
        quorum.start(id, List.of());
        first.addVoter(TestQuorum.voter(id), Deadline.NEVER);
      }
      quorum.awaitEverywhere(quorum.commit("with three"));
      quorum.stop(2);
      quorum.change(leader -> leader.removeVoter(2, SECOND.directoryId(), Deadline.NEVER));
      quorum.start(4, List.of());
      quorum.change(leader -> leader.addVoter(TestQuorum.voter(4), Deadline.NEVER));
      for (int id : List.of(1, 3)) {
        Voter old = TestQuorum.voter(id);
        quorum.change(leader -> leader.removeVoter(id, old.directoryId(), Deadline.NEVER));
      }
      quorum.commit("with a new leader");
      assertThat(quorum.leader().id()).isEqualTo(4);
      quorum.start(2, List.of());

      quorum.assertAllEqual();
    }
  }

  @Test
  void itEndsIfAnotherVoterHasItsId() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      var _ = startWithObserver(quorum);
      QuorumSettings old = quorum.settings(2, List.of());
      quorum.stop(2);
      quorum.network.move(2, ".example");
      Voter successor = quorum.network.whereItIs(SECOND);
      Path machine = directory.resolve("successor");
      quorum.host.disk().createDirectories(machine);
      TestQuorum.Node second =
          quorum.open(
              new QuorumSettings(
                  successor,
                  old.clusterId(),
                  machine.resolve(QuorumSettings.DIRECTORY),
                  List.of(),
                  old.electionTimeoutMin(),
                  old.electionTimeoutMax(),
                  old.entriesBetweenSnapshots()));
      second.log().follow(second.recorder());
      quorum.change(leader -> leader.addVoter(successor, Deadline.NEVER));
      quorum.awaitEverywhere(quorum.commit("replaced"));

      RatisMetadataLog returned = RatisMetadataLog.open(quorum.host, old, quorum.network.from(2));
      try {
        returned.follow(new Recorder());
        while (quorum.failures.isEmpty()) {
          quorum.host.clock().sleep(QuorumRpc.RETRY_PAUSE);
        }
      } finally {
        returned.halt();
      }

      assertThat(quorum.failures.removeFirst())
          .hasMessageContainingAll("voter 2 runs at node2.example:9093", "a node.id of its own");
      quorum.commit("afterwards");
      quorum.assertAllEqual();
    }
  }

  @Test
  void aPromotionAtAWrongAddressLeavesItAnObserver() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      Quorum leader = startWithObserver(quorum);
      // It could not ask to become an observer again.
      quorum.network.cut(2, 1);

      Deadline soon = quorum.host.clock().deadlineIn(Duration.ofMillis(300));
      assertThatExceptionOfType(CommandFailedException.class)
          .isThrownBy(() -> leader.addVoter(secondAt("typo"), soon))
          .withMessageContaining("Node 2 does not respond at typo:9093");
      assertThatExceptionOfType(CommandFailedException.class)
          .isThrownBy(() -> leader.addVoter(secondAt("node1"), Deadline.NEVER))
          .withMessageContaining("node1:9093 is the address of node 1");

      assertThat(leader.describe().observers()).hasSize(1);
    }
  }

  @Test
  void itIsAddedAtANewAddressAndRestartsWithTheOldVoters() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      Quorum first = startWithObserver(quorum);
      QuorumSettings old = quorum.settings(2, TestQuorum.voters(1, 2));
      quorum.stop(2);
      quorum.network.move(2, ".example");
      Voter moved = quorum.network.whereItIs(SECOND);
      quorum.start(2, List.of());
      quorum.change(leader -> leader.addVoter(moved, Deadline.NEVER));
      quorum.awaitEverywhere(quorum.commit("moved"));
      quorum.stop(2);

      TestQuorum.Node second =
          quorum.open(
              new QuorumSettings(
                  old.self(),
                  old.clusterId(),
                  old.directory(),
                  old.voters(),
                  old.electionTimeoutMin(),
                  old.electionTimeoutMax(),
                  old.entriesBetweenSnapshots(),
                  moved));
      second.log().follow(second.recorder());

      assertThat(second.log().quorum().describe().voters())
          .isEqualTo(first.describe().voters())
          .contains(moved);
    }
  }

  @Test
  void itsOutdatedVotersDoNotMoveAnotherVoterBack() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      quorum.electAfter(Duration.ofSeconds(3));
      quorum.startAll(1, 2);
      quorum.commit("founded");
      Voter first = TestQuorum.voter(1);
      quorum.change(leader -> leader.removeVoter(1, first.directoryId(), Deadline.NEVER));
      quorum.stop(1);
      quorum.network.move(1, ".example");
      Voter moved = quorum.network.whereItIs(first);
      quorum.start(1, List.of());
      quorum.change(leader -> leader.addVoter(moved, Deadline.NEVER));

      Voter alias = secondAt("alias");
      quorum.network.aliases.add(alias);
      quorum.change(leader -> leader.removeVoter(2, SECOND.directoryId(), Deadline.NEVER));
      quorum.change(leader -> leader.addVoter(alias, Deadline.NEVER));
      quorum.awaitEverywhere(quorum.commit("added under another name"));

      Quorum second = quorum.node(2).log().quorum();
      while (!second.describe().voters().contains(moved)) {
        quorum.host.clock().sleep(QuorumRpc.RETRY_PAUSE);
      }
      assertThat(second.describe().voters()).doesNotContain(first);
    }
  }

  @Test
  void itKeepsItsStoredAddressIfItAdvertisesAnUnreachableOne() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      quorum.startAll(1, 2, 3);
      quorum.awaitEverywhere(quorum.commit("founded"));
      quorum.stop(2);
      quorum.network.move(2, ".private");
      QuorumSettings settings = quorum.settings(2, List.of());
      quorum.network.move(2, "");
      TestQuorum.Node second = quorum.open(settings);
      second.log().follow(second.recorder());
      quorum.await("a leader", () -> second.log().quorum().describe().hasLeader());
      assertThat(second.log().quorum().describe().voters()).contains(SECOND);

      quorum.change(leader -> leader.removeVoter(2, SECOND.directoryId(), Deadline.NEVER));
      quorum.awaitEverywhere(quorum.commit("observed"));
    }
  }

  @Test
  void aSoleVoterStoresItsNewAddressWithoutAListOfVoters() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      var _ = startWithObserver(quorum);
      // Without a record of its earlier settings, the node could not tell that they change.
      quorum.stop(1);
      quorum.start(1, List.of());
      quorum.stop(1);
      quorum.network.move(1, ".example");
      Voter moved = quorum.network.whereItIs(TestQuorum.voter(1));
      quorum.start(1, List.of());

      Quorum observer = quorum.node(2).log().quorum();
      while (!observer.describe().voters().contains(moved)) {
        quorum.host.clock().sleep(QuorumRpc.RETRY_PAUSE);
      }
      assertThat(observer.describe().voters()).containsExactly(moved);
    }
  }

  private static Voter secondAt(String host) {
    return new Voter(2, SECOND.directoryId(), SECOND.listener(), host, SECOND.port());
  }

  /// Returns the only voter. Node 2 is its observer, and knows that.
  private static Quorum startWithObserver(TestQuorum quorum) throws Exception {
    quorum.electAfter(Duration.ofSeconds(3));
    Quorum first = quorum.start(1, TestQuorum.voters(1)).log().quorum();
    quorum.commit("alone");
    quorum.start(2, List.of());
    first.addVoter(SECOND, Deadline.NEVER);
    quorum.change(leader -> leader.removeVoter(2, SECOND.directoryId(), Deadline.NEVER));
    quorum.await("an observer", () -> !first.describe().observers().isEmpty());
    quorum.awaitEverywhere(quorum.commit("observed"));
    return first;
  }
}
