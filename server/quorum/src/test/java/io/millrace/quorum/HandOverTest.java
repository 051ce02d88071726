package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Deadline;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("slow")
final class HandOverTest {
  @TempDir private Path directory;

  @Test
  void aRemovalEndsWithTheLeadership() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 1000)) {
      quorum.startAll(1, 2, 3);
      quorum.commit("before");
      TestQuorum.Node leader = quorum.leader();
      int leaving = leader.id() % 3 + 1;
      quorum.kill(leaving % 3 + 1);
      quorum.network.cut(leader.id(), leaving);

      assertThatThrownBy(
              () ->
                  leader
                      .log()
                      .quorum()
                      .removeVoter(
                          leaving, TestQuorum.voter(leaving).directoryId(), Deadline.NEVER))
          .hasMessageContaining("does not lead");
    }
  }

  /// While the metadata are quiet, a dead voter's log is as long as any other.
  @Test
  void aLeaderThatIsRemovedPassesOverADeadVoter() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 1000)) {
      quorum.startAll(1, 2, 3, 4);
      quorum.awaitEverywhere(quorum.commit("quiet"));
      quorum.awaitCaughtUp();
      int leaving = quorum.leader().id();
      quorum.kill(leaving == 1 ? 2 : 1);
      quorum.host.clock().sleep(Duration.ofSeconds(1));

      quorum.change(
          leader ->
              leader.removeVoter(leaving, TestQuorum.voter(leaving).directoryId(), Deadline.NEVER));

      quorum.commit("afterwards");
      assertThat(quorum.leader().log().quorum().describe().voters())
          .hasSize(3)
          .noneMatch(each -> each.nodeId() == leaving);
    }
  }
}
