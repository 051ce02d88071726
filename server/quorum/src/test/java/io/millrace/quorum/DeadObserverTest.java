package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Deadline;
import io.millrace.metadata.log.Quorum;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A node dies while it is being added as an observer, or later in the same term.
@Timeout(60)
@Tag("slow")
final class DeadObserverTest {
  private TestQuorum quorum;
  private RatisMetadataLog leader;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    quorum = new TestQuorum(directory, 10_000);
    leader = quorum.start(1, TestQuorum.voters(1)).log();
    quorum.commit("before");
    quorum.start(2, List.of());
    quorum.start(3, List.of());
  }

  @AfterEach
  void stop() throws Exception {
    quorum.close();
  }

  @Test
  void aBusyLeaderGivesUpOnANodeThatDiesWhileItIsAdded() throws Exception {
    killWhileAdding(2);

    addObserver(3);

    assertThat(observers()).containsExactly(3);
  }

  @Test
  void otherObserversKeepFollowing() throws Exception {
    addObserver(3);
    killWhileAdding(2);
    quorum.awaitEverywhere(quorum.commit("staged"));
    // An observer that stood for election now would end.
    quorum.network.cut(1, 3);
    var engine = (RunningEngine) StaleAppenderTest.field(quorum.node(3).log(), "running");
    var third = engine.division().getInfo();
    quorum.await("an election timeout", () -> !third.isFollower());
    quorum.network.heal();
    quorum.start(4, List.of());

    addObserver(4);

    quorum.awaitEverywhere(quorum.commit("after"));
  }

  @Test
  void aDeadObserverFollowsAgainAfterAVoterWasAdded() throws Exception {
    addObserver(2);
    quorum.kill(2);

    quorum.change(each -> each.addVoter(TestQuorum.voter(3), Deadline.NEVER));
    quorum.start(2, List.of());

    quorum.awaitEverywhere(quorum.commit("after"));
  }

  private void killWhileAdding(int id) throws Exception {
    quorum.network.loseEntries();
    askToObserve(id);
    quorum.kill(id);
    quorum.network.heal();
  }

  /// Keeps the leader busy meanwhile.
  private void addObserver(int id) throws Exception {
    while (!observers().contains(id)) {
      askToObserve(id);
      quorum.commit("meanwhile");
      quorum.host.clock().sleep(Duration.ofMillis(20));
    }
    // A change has two entries, and the second one is appended when the first is committed.
    quorum.commit("joint");
    quorum.commit("stable");
  }

  private void askToObserve(int id) throws Exception {
    var _ = leader.answer(RpcMessage.of(RpcMessage.OBSERVE, Peers.encode(TestQuorum.voter(id))));
  }

  private List<Integer> observers() {
    return leader.quorum().describe().observers().stream().map(Quorum.Replica::nodeId).toList();
  }
}
