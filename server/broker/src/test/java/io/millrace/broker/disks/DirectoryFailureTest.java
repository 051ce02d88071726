package io.millrace.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterAdmin;
import io.millrace.broker.fixture.ClusterHistory;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedCluster.Node;
import io.millrace.metadata.Partition;
import io.millrace.protocol.TopicPartition;
import io.millrace.replication.LedPartition;
import io.millrace.simulator.DiskFaults.Operation;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Three brokers with two disks each, of which one broker loses first the one and then the other.
class DirectoryFailureTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final List<String> TOPICS = List.of("a", "b");
  private static final Path FIRST = Path.of("/data/first");
  private static final Path SECOND = Path.of("/data/second");

  @Test
  void aBrokerGoesOnWithoutADirectoryButNotWithoutThatOfTheMetadata() {
    try (Simulation simulation = new Simulation(5)) {
      SimulatedCluster cluster =
          new SimulatedCluster(
              simulation,
              3,
              3,
              List.of(FIRST, SECOND),
              Map.of("min.insync.replicas", "2"),
              SimulatedCluster.Seams.NONE);
      cluster.start(LIMIT);
      SimulatedHost client = simulation.host("admin");
      ClusterAdmin admin =
          new ClusterAdmin(
              client, cluster.addresses(), new ClusterHistory(simulation, TOPICS, 4), 3, 3);
      simulation.run(simulation.host("admin"), "create topics", () -> admin.create(TOPICS, 4));
      simulation.runUntil(cluster::isWhole, LIMIT);

      // Nodes become leaders a moment after the metadata says so.
      simulation.runUntil(() -> withBoth(cluster).isPresent(), LIMIT);
      Node node = withBoth(cluster).orElseThrow();
      TopicPartition lost = ledIn(node, SECOND);
      TopicPartition kept = ledIn(node, FIRST);
      node.host().disk().faults().fail(Operation.WRITE, SECOND);
      simulation.runUntil(() -> partition(cluster, lost).leader() != node.id(), LIMIT);
      assertThat(partition(cluster, lost).hasLeader()).isTrue();
      assertThat(partition(cluster, lost).isr()).doesNotContain(node.id());
      assertThat(partition(cluster, kept).leader()).isEqualTo(node.id());
      assertThat(node.isServing()).isTrue();

      node.host().disk().faults().fail(Operation.WRITE, FIRST);
      simulation.runUntil(() -> !node.host().isUp(), LIMIT);
      simulation.runUntil(() -> partition(cluster, kept).leader() != node.id(), LIMIT);

      node.host().disk().faults().heal();
      node.host().disk().faults().fail(Operation.READ, SECOND);
      node.restart();
      simulation.runUntil(
          () -> node.isServing() && partition(cluster, kept).isr().contains(node.id()), LIMIT);

      node.host().kill();
      node.host().disk().faults().heal();
      node.restart();
      simulation.runUntil(cluster::isWhole, LIMIT);
    }
  }

  /// A partition that the node leads, with its log in this directory.
  private static TopicPartition ledIn(Node node, Path directory) {
    return allLedIn(node, directory).findFirst().orElseThrow();
  }

  /// A node that leads partitions in both directories.
  private static Optional<Node> withBoth(SimulatedCluster cluster) {
    return cluster.nodes().stream()
        .filter(node -> allLedIn(node, FIRST).findAny().isPresent())
        .filter(node -> allLedIn(node, SECOND).findAny().isPresent())
        .findFirst();
  }

  private static Stream<TopicPartition> allLedIn(Node node, Path directory) {
    return node.server().orElseThrow().partitions().led().stream()
        .filter(partition -> directory.equals(partition.log().path().getParent()))
        .map(LedPartition::name);
  }

  private static Partition partition(SimulatedCluster cluster, TopicPartition name) {
    return Objects.requireNonNull(
        cluster.image().topic(name.topic()).orElseThrow().partition(name.partition()));
  }
}
