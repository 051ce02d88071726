package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Deadline;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.log.Quorum;
import io.millrace.metadata.log.Quorum.Voter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Both nodes of a quorum die in the middle of a change of the voters. The next leader needs the
/// vote of node 2, whose own log does not have it as a full voter.
@Timeout(300)
@Tag("slow")
final class InterruptedChangeTest {
  private static final Voter SECOND = TestQuorum.voter(2);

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
