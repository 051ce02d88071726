package io.millrace.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.protocol.Uuid;
import io.millrace.storage.health.LogDirectoryException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which of several log directories keeps the metadata.
class LogDirectoryOrderTest {
  @TempDir Path root;

  @Test
  void theMetadataAreNotBegunAnewInAnotherDirectory() throws Exception {
    Path first = root.resolve("first");
    Path second = root.resolve("second");
    Uuid id;
    try (InProcessBroker broker = InProcessBroker.start(first, "log.dirs", first + "," + second);
        BrokerClient client = broker.connect()) {
      id = client.create("kept");
    }
    assertThatThrownBy(() -> InProcessBroker.start(first, "log.dirs", second + "," + first))
        .isInstanceOf(LogDirectoryException.class)
        .hasMessageContaining(first + " holds the metadata of this node");
    try (InProcessBroker broker =
            InProcessBroker.start(
                first, "log.dirs", second + "," + first, "metadata.log.dir", first.toString());
        BrokerClient client = broker.connect()) {
      assertThat(client.metadata("kept").topics().getFirst().topicId()).isEqualTo(id);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"log.journal.dir", "metadata.log.dir"})
  void aDirectoryThatWouldBeTakenForAPartitionIsRefused(String setting) {
    Path inner = root.resolve("nvme-0").resolve("millrace");
    assertThatThrownBy(() -> InProcessBroker.start(root, setting, inner.toString()))
        .isInstanceOf(LogDirectoryException.class)
        .hasMessageContaining(inner + " is inside the log directory");
  }

  /// As when a broker of a cluster is started without the settings that say where the others are.
  @Test
  void partitionsWithoutTheirMetadataAreLeftAlone() throws Exception {
    try (InProcessBroker broker = InProcessBroker.start(root);
        BrokerClient client = broker.connect()) {
      client.create("kept");
    }
    Files.move(root.resolve("__cluster_metadata-0"), root.resolve("elsewhere"));
    assertThatThrownBy(() -> InProcessBroker.start(root))
        .isInstanceOf(LogDirectoryException.class)
        .hasMessageContaining(root + " holds partitions");
    assertThat(root.resolve("kept-0")).isDirectory();
  }
}
