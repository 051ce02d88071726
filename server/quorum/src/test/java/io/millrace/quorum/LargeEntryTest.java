package io.millrace.quorum;

import io.millrace.host.Deadline;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// One entry or snapshot takes several election timeouts to transfer.
@Timeout(120)
@Tag("slow")
final class LargeEntryTest {
  private static final int BYTES_PER_SECOND = 600_000;

  @ParameterizedTest
  @ValueSource(ints = {2, 10_000})
  void aVoterIsAddedOverASlowLink(int entriesBetweenSnapshots, @TempDir Path directory)
      throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, entriesBetweenSnapshots)) {
      quorum.start(1, TestQuorum.voters(1));
      quorum.commit("large", 70, 30_000);
      for (int i = 0; i < 5; i++) {
        quorum.commit("small" + i);
      }
      quorum.network.limitTo(BYTES_PER_SECOND);
      quorum.start(2, List.of());

      quorum.change(each -> each.addVoter(TestQuorum.voter(2), Deadline.NEVER));

      quorum.assertAllEqual();
    }
  }

  @Test
  void anEntryIsCommittedOverSlowLinks(@TempDir Path directory) throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.startAll(1, 2, 3);
      quorum.network.limitTo(2L * BYTES_PER_SECOND);

      quorum.commit("large", 120, 30_000);

      quorum.assertAllEqual();
    }
  }

  @Test
  void earlierVersionsGetTheEntryInOneMessage(@TempDir Path directory) throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, 10_000)) {
      quorum.network.refuseParts();
      quorum.startAll(1, 2, 3);

      quorum.commit("large", 10, 30_000);

      quorum.assertAllEqual();
    }
  }
}
