package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Deadline;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.log.Quorum;
import io.millrace.metadata.log.Quorum.Voter;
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
import org.junit.jupiter.params.provider.CsvSource;

/// A new node follows the log first, and gets its vote once it has started.
@Timeout(300)
@Tag("slow")
final class NewVoterTest {
  private static final Voter SECOND = TestQuorum.voter(2);

  @TempDir private Path directory;

  @Test
  void aNodeWhoseStartFailsDoesNotCostTheMajority() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      quorum.electAfter(Duration.ofSeconds(3));
      Quorum leader = startAlone(quorum);
      TestQuorum.Node second = quorum.start(2, List.of());
      second
          .log()
          .setReadiness(
              () -> {
                if (!leader.describe().observers().isEmpty()) {
                  quorum.network.isolate(2, List.of(1));
                }
                return false;
              });

      assertThatThrownBy(() -> leader.addVoter(SECOND, Deadline.NEVER))
          .hasMessageContaining("Node 2 has stopped during its start");

      assertThat(leader.describe().voters()).hasSize(1);
      assertThat(leader.describe().observers()).isEmpty();
      quorum.commit("afterwards");
    }
  }

  @Test
  void aNodeMayBeRemovedWhileItsLinksAreTried() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      quorum.electAfter(Duration.ofSeconds(3));
      Quorum leader = startAlone(quorum);
      quorum.start(2, List.of());
      List<Boolean> isAdding = new ArrayList<>();
      Quorum.Admission removal =
          new Quorum.Admission() {
            @Override
            public void check(Quorum.Candidate candidate) {
              isAdding.add(leader.isAdding(2));
            }

            @Override
            public void checkReady(List<Quorum.Voter> addresses, long incarnation) {
              isAdding.add(leader.isAdding(2));
            }

            @Override
            public void confirm(Quorum.Candidate candidate) throws CommandFailedException {
              isAdding.add(leader.isAdding(2));
              throw new CommandFailedException(ErrorCode.INVALID_VOTER_KEY, "removed");
            }
          };

      assertThatThrownBy(() -> leader.addVoter(SECOND, removal, Deadline.NEVER))
          .hasMessageContaining("removed");

      assertThat(isAdding).containsExactly(true, false, true);
      assertThat(leader.describe().voters()).hasSize(1);
    }
  }

  @Test
  void aSlowStartOutlastsAnAttemptAndALeader() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      Quorum first = startAlone(quorum);
      quorum.start(2, List.of()).log().setReadiness(() -> false);
      while (first.describe().observers().isEmpty()) {
        Deadline soon = quorum.host.clock().deadlineIn(Duration.ofSeconds(2));
        assertThatThrownBy(() -> first.addVoter(SECOND, soon))
            .isInstanceOf(CommandFailedException.class);
      }
      quorum.awaitEverywhere(quorum.commit("observed"));
      assertThat(first.describe().voters()).hasSize(1);

      // The engine would end if the observer stood for election meanwhile.
      quorum.kill(1);
      quorum.host.clock().sleep(Duration.ofSeconds(2));
      quorum.start(1, TestQuorum.voters(1));
      quorum.awaitEverywhere(quorum.commit("restarted"));
      // After a restart, the engine has the role of an observer.
      quorum.kill(2);
      quorum.start(2, List.of());
      quorum.change(leader -> leader.addVoter(SECOND, Deadline.NEVER));
      quorum.change(
          leader -> leader.removeVoter(1, TestQuorum.voter(1).directoryId(), Deadline.NEVER));

      quorum.commit("led by the new node");
      assertThat(quorum.leader().id()).isEqualTo(2);
      quorum.assertAllEqual();
    }
  }

  @ParameterizedTest
  @CsvSource({"true, 2", "false, 2", "true, 1"})
  void aNodeThatOnlyTheLeaderAcceptsGetsNoVote(boolean isOutgoing, int voters) throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      quorum.electAfter(Duration.ofSeconds(30));
      Quorum leader = startAlone(quorum);
      quorum.start(2, List.of());
      leader.addVoter(SECOND, Deadline.NEVER);
      if (voters == 1) {
        leader.removeVoter(2, SECOND.directoryId(), Deadline.NEVER);
        while (leader.describe().observers().isEmpty()) {
          quorum.host.clock().sleep(Duration.ofMillis(20));
        }
        quorum.awaitEverywhere(quorum.commit("observed"));
      }
      quorum.start(3, List.of());
      int from = isOutgoing ? 3 : 2;
      int to = isOutgoing ? 2 : 3;
      quorum.network.silence(from, to);

      assertThatThrownBy(
              () ->
                  leader.addVoter(
                      TestQuorum.voter(3), quorum.host.clock().deadlineIn(Duration.ofSeconds(3))))
          .hasMessageContaining("node %d cannot reach node %d", from, to);
      assertThat(leader.describe().voters()).hasSize(voters);

      quorum.network.heal();
      leader.addVoter(TestQuorum.voter(3), Deadline.NEVER);
      assertThat(leader.describe().voters()).hasSize(voters + 1);
    }
  }

  @Test
  void aNodeThatAdvertisesAnUnreachableAddressGetsNoVote() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      Quorum leader = startAlone(quorum);
      quorum.network.move(2, ".private");
      quorum.start(2, List.of());
      quorum.network.move(2, "");

      assertThatThrownBy(
              () -> leader.addVoter(SECOND, quorum.host.clock().deadlineIn(Duration.ofSeconds(3))))
          .hasMessageContainingAll("node2.private:9093", "Add CONTROLLER://node2:9093");
      assertThat(leader.describe().voters()).hasSize(1);
    }
  }

  /// Node 3 has never heard of node 4, whose election needs its vote.
  @Test
  void aVoterThatHasMissedTheAdditionVotesForTheNewOne() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.startAll(1, 2, 3);
      quorum.awaitEverywhere(quorum.commit("with three"));
      quorum.stop(3);
      quorum.start(4, List.of());
      quorum.change(leader -> leader.addVoter(TestQuorum.voter(4), Deadline.NEVER));
      quorum.change(
          leader -> leader.removeVoter(1, TestQuorum.voter(1).directoryId(), Deadline.NEVER));
      quorum.kill(1);
      quorum.awaitEverywhere(quorum.commit("replaced"));
      quorum.kill(2);
      quorum.start(3, TestQuorum.voters(1, 2, 3));

      quorum.commit("elected by 3 and 4");
      quorum.assertAllEqual();
    }
  }

  private static Quorum startAlone(TestQuorum quorum) throws Exception {
    Quorum first = quorum.start(1, TestQuorum.voters(1)).log().quorum();
    quorum.commit("alone");
    return first;
  }
}
