package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(300)
@Tag("slow")
class StoppedVoterTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {7, 10_000})
  void readsAllThatWasAcknowledged(int entriesBetweenSnapshots) throws Exception {
    try (TestQuorum quorum = new TestQuorum(directory, entriesBetweenSnapshots)) {
      List<String> acknowledged = new ArrayList<>();
      for (int term = 0; term < 2; term++) {
        quorum.start(1, TestQuorum.voters(1));
        for (int i = 0; i < 17; i++) {
          acknowledged.add(term + "-" + i);
          quorum.commit(acknowledged.getLast());
        }
        quorum.kill(1);
      }
      QuorumSettings settings = quorum.settings(1, List.of());
      Recorder read = new Recorder();
      StoppedVoter.read(quorum.host, settings.directory(), settings.clusterId(), read);
      assertThat(read.names()).isEqualTo(acknowledged);
      assertThat(read.violations()).isEmpty();
    }
  }
}
