package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Deadline;
import io.millrace.metadata.log.Quorum.Voter;
import io.millrace.quorum.file.ProvenAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// All voters start at new addresses.
@Timeout(300)
@Tag("slow")
final class MovedQuorumTest {
  private static final Voter LAST = TestQuorum.voter(4);

  @TempDir private Path directory;

  /// With the longer election timeout, the voters ask each other whether they were removed.
  @ParameterizedTest
  @ValueSource(ints = {600, 8_000})
  void aCopyLeavesTheVotersAndObserversOfItsOriginalAlone(int electionTimeoutMs) throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      quorum.startAll(1, 2, 3, 4);
      quorum.awaitEverywhere(quorum.commit("founded"));
      quorum.change(leader -> leader.removeVoter(4, LAST.directoryId(), Deadline.NEVER));
      while (quorum.leader().log().quorum().describe().observers().isEmpty()) {
        quorum.host.clock().sleep(QuorumRpc.RETRY_PAUSE);
      }
      quorum.awaitEverywhere(quorum.commit("observed"));
      moveAll(quorum);
      quorum.network.twins.addAll(TestQuorum.voters(1, 2, 3, 4));
      quorum.electAfter(Duration.ofMillis(electionTimeoutMs));

      quorum.startAll(new int[] {1, 2}, TestQuorum.voters(1, 2, 3));
      quorum.commit("without the third");
      quorum.start(3, TestQuorum.voters(1, 2, 3));
      while (!quorum.leader().log().quorum().describe().observers().isEmpty()) {
        quorum.host.clock().sleep(QuorumRpc.RETRY_PAUSE);
      }
      quorum.awaitEverywhere(quorum.commit("copied"));
      // A new node passes the original's addresses in the log.
      quorum.start(5, List.of());
      quorum.change(
          leader -> leader.addVoter(quorum.network.whereItIs(TestQuorum.voter(5)), Deadline.NEVER));

      assertThat(quorum.network.sentToTwins).containsOnly(RpcMessage.PROBE);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aCopyThatListsOnlySomeVotersDoesNotStandForElectionInItsOriginal(int listed)
      throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      quorum.startAll(1, 2, 3);
      quorum.awaitEverywhere(quorum.commit("founded"));
      moveAll(quorum);
      quorum.network.twins.addAll(TestQuorum.voters(1, 2, 3));

      quorum.start(1, TestQuorum.voters(1, 2).subList(0, listed));
      quorum.await("a call", () -> !quorum.network.sentToTwins.isEmpty());
      quorum.host.clock().sleep(Duration.ofSeconds(1)); // An election would have begun by now.

      assertThat(quorum.network.sentToTwins).isSubsetOf(RpcMessage.PROBE, RpcMessage.OBSERVE);
      assertThat(quorum.node(1).log().quorum().describe().voters())
          .doesNotContainAnyElementsOf(quorum.network.twins);
    }
  }

  @Test
  void aRunningVoterIsAddedOrRemovedOnlyOnceTheNewAddressesAreStored() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      quorum.electAfter(Duration.ofSeconds(3));
      quorum.startAll(1, 2, 3, 4);
      quorum.awaitEverywhere(quorum.commit("founded"));
      moveAll(quorum);
      quorum.startAll(new int[] {1, 2, 3}, TestQuorum.voters(1, 2, 3, 4));
      quorum.awaitEverywhere(quorum.commit("moved"));
      Voter leaving = TestQuorum.voter(quorum.leader().id());
      TestQuorum.Change removal =
          leader -> leader.removeVoter(leaving.nodeId(), leaving.directoryId(), Deadline.NEVER);

      assertThatThrownBy(() -> removal.make(quorum.leader().log().quorum()))
          .hasMessageContaining("not stored yet");
      Deadline soon = quorum.host.clock().deadlineIn(Duration.ZERO);
      assertThatThrownBy(() -> quorum.leader().log().quorum().addVoter(TestQuorum.voter(5), soon))
          .hasMessageContaining("not stored yet");

      quorum.change(leader -> leader.removeVoter(4, LAST.directoryId(), Deadline.NEVER));
      quorum.change(removal);
      quorum.awaitEverywhere(quorum.commit("observed"));
    }
  }

  @Test
  void theLastVoterKeepsItsPublicAddressUntilItsSettingsChange() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      Voter first = TestQuorum.voter(1);
      quorum.startAll(1, 2);
      quorum.awaitEverywhere(quorum.commit("founded"));
      quorum.kill(1);
      quorum.network.move(1, ".private");
      quorum.network.aliases.add(first);
      quorum.start(1, List.of()).log().setHostGiven(true);
      QuorumSettings settings = quorum.settings(1, List.of());
      while (!new ProvenAddress(
              quorum.host.disk(), settings.directory(), settings.listening(), List.of())
          .holdsFor(first)) {
        quorum.host.clock().sleep(QuorumRpc.RETRY_PAUSE);
      }
      quorum.change(
          leader -> leader.removeVoter(2, TestQuorum.voter(2).directoryId(), Deadline.NEVER));
      quorum.kill(1);

      RatisMetadataLog restarted = quorum.start(1, List.of()).log();
      restarted.setHostGiven(true);
      quorum.commit("alone");
      quorum.host.clock().sleep(Duration.ofSeconds(3)); // A move would have begun by now.
      assertThat(restarted.quorum().describe().voters()).containsExactly(first);

      quorum.kill(1);
      assertThat(quorum.start(1, TestQuorum.voters(1)).log().quorum().describe().voters())
          .containsExactly(quorum.network.whereItIs(first));
    }
  }

  private static void moveAll(TestQuorum quorum) throws IOException {
    for (int id : List.copyOf(quorum.nodes.keySet())) {
      quorum.kill(id);
    }
    quorum.network.moveTo(".example");
  }
}
