package io.millrace.quorum;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("slow")
final class FailedElectionTest {
  @TempDir private Path directory;

  @Test
  void aCandidateThatCouldNotStoreItsVoteTriesAgain() throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 20)) {
      quorum.electAfter(Duration.ofMillis(300));
      TestQuorum.Node node = quorum.start(1, TestQuorum.voters(1));
      quorum.commit("before");
      QuorumSettings settings = quorum.settings(1, List.of());
      // The engine writes its vote to a file of this name first.
      Path blocked = settings.directory().resolve(settings.groupId() + "/current/raft-meta.tmp");
      Files.createDirectories(blocked.resolve("in the way"));
      int epoch = node.log().quorum().describe().leaderEpoch();

      node.log().resignFrom(epoch);
      // A second attempt shows that the first has failed.
      while (node.log().quorum().describe().leaderEpoch() < epoch + 2) {
        Thread.sleep(10);
      }
      Files.move(blocked, directory.resolve("removed"));

      quorum.commit("after");
      quorum.assertAllEqual();
    }
  }
}
