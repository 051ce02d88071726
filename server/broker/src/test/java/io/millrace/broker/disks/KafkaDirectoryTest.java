package io.millrace.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.storage.health.LogDirectoryException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Starting on an Apache Kafka data directory changes nothing in it.
class KafkaDirectoryTest {
  private static final String META =
      "#\n#Fri Dec 18 03:10:26 UTC 2026\ncluster.id=9dVzHbtgTLSCfgSvPKl3MR\ndirectory.id=mDsExUrcuaBV5PAuxjtysg\nnode.id=1\nversion=1\n";

  @TempDir Path root;
  private Path kafka = Path.of("");

  /// The files that a Kafka node leaves behind.
  enum Left {
    FORMATTED,
    IN_USE,
    ONE_OF_SEVERAL_DIRECTORIES,
    OF_ZOOKEEPER,
    WITHOUT_META;

    private Map<String, String> files() {
      String segment = "precious-0/00000000000000000000.log";
      return switch (this) {
        case FORMATTED -> Map.of("meta.properties", META, "bootstrap.checkpoint", "x");
        case IN_USE ->
            Map.of(
                "meta.properties", META, "__cluster_metadata-0/quorum-state", "{}", segment, "x");
        case ONE_OF_SEVERAL_DIRECTORIES -> Map.of("meta.properties", META, segment, "x");
        case OF_ZOOKEEPER ->
            Map.of("meta.properties", "version=0\nbroker.id=1\ncluster.id=x\n", segment, "x");
        case WITHOUT_META -> Map.of("replication-offset-checkpoint", "0\n0\n", segment, "x");
      };
    }

    void in(Path directory) throws IOException {
      for (var file : new TreeMap<>(files()).entrySet()) {
        Path path = directory.resolve(file.getKey());
        Files.createDirectories(path.getParent());
        Files.writeString(path, file.getValue());
      }
    }
  }

  @BeforeEach
  void make() {
    kafka = root.resolve("kafka");
  }

  private static Map<Path, String> contentOf(Path directory) throws IOException {
    Map<Path, String> content = new TreeMap<>();
    try (var files = Files.walk(directory)) {
      for (Path file : files.toList()) {
        content.put(file, Files.isDirectory(file) ? "" : Files.readString(file));
      }
    }
    return content;
  }

  private void assertRefused(Path data, String... settings) throws IOException {
    Map<Path, String> before = contentOf(root);
    assertThatThrownBy(() -> InProcessBroker.start(data, settings))
        .isInstanceOf(LogDirectoryException.class)
        .hasMessageContaining(kafka + " is a log directory of Apache Kafka")
        .hasMessageContaining("name another directory");
    assertThat(contentOf(root)).isEqualTo(before);
  }

  @ParameterizedTest
  @EnumSource
  void itIsRefusedWhateverKafkaHasLeft(Left left) throws IOException {
    left.in(kafka);
    assertRefused(kafka);
  }

  /// Not even the good directory is touched.
  @ParameterizedTest
  @EnumSource
  void soItIsAsOneOfSeveral(Left left) throws IOException {
    left.in(kafka);
    Path own = root.resolve("own");
    assertRefused(own, "log.dirs", own + "," + kafka);
  }

  @Test
  void soItIsForTheMetadata() throws IOException {
    Left.IN_USE.in(kafka);
    Path own = root.resolve("own");
    assertRefused(own, "log.dirs", own.toString(), "metadata.log.dir", kafka.toString());
  }

  /// Without its checkpoint, a Millrace directory has the same files as Kafka's.
  @Test
  void oneOfOursIsNotTakenForKafkas() throws Exception {
    Path own = root.resolve("own");
    try (InProcessBroker broker = InProcessBroker.start(own);
        BrokerClient client = broker.connect()) {
      client.create("kept");
    }
    Files.delete(own.resolve("millrace-checkpoint"));
    assertThat(own.resolve("replication-offset-checkpoint")).exists();
    try (InProcessBroker broker = InProcessBroker.start(own);
        BrokerClient client = broker.connect()) {
      assertThat(client.metadata("kept").topics().getFirst().errorCode()).isZero();
    }
  }
}
