package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.nodes.FreePorts;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The identity of a cluster does not follow from its settings.
@Timeout(300)
@Tag("slow")
final class ClusterIdTest {
  @TempDir Path directory;

  private String idOfQuorumIn(String folder, int port) throws Exception {
    try (InProcessBroker broker =
            InProcessBroker.start(
                directory.resolve(folder),
                "listeners",
                "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:" + port,
                "controller.quorum.voters",
                "1@127.0.0.1:" + port);
        BrokerClient client = broker.connect()) {
      return Objects.requireNonNull(client.metadata().clusterId());
    }
  }

  @Test
  void votersThatStartWithoutTheirDisksAreAnotherCluster() throws Exception {
    int port = FreePorts.next();
    String first = idOfQuorumIn("volume", port);
    assertThat(idOfQuorumIn("empty", port)).isNotEqualTo(first);
    assertThat(idOfQuorumIn("volume", port)).isEqualTo(first);
  }
}
