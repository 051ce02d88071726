package io.millrace.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterAdmin;
import io.millrace.broker.fixture.ClusterHistory;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedCluster.Node;
import io.millrace.simulator.SimulatedDisk;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A broker whose disk is full when a topic is created. It creates the logs once there is space.
class FullDiskClusterTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final List<String> TOPICS = List.of("a", "b", "c");

  @Test
  void logsThatFoundNoRoomAreMadeLater() {
    try (Simulation simulation = new Simulation(5)) {
      SimulatedCluster cluster =
          new SimulatedCluster(
              simulation,
              3,
              3,
              List.of(Path.of("/data")),
              Map.of("min.insync.replicas", "2"),
              SimulatedCluster.Seams.NONE);
      cluster.start(LIMIT);
      SimulatedHost client = simulation.host("admin");
      ClusterAdmin admin =
          new ClusterAdmin(
              client, cluster.addresses(), new ClusterHistory(simulation, TOPICS, 4), 3, 3);
      create(simulation, admin, "a");
      Node node = cluster.node(1);
      simulation.runUntil(() -> leads(node, "a"), LIMIT);

      SimulatedDisk disk = node.host().disk();
      disk.setCapacity(disk.usedBytes());
      create(simulation, admin, "b");
      simulation.runFor(Duration.ofSeconds(10));
      assertThat(node.isServing()).isTrue();
      assertThat(leads(node, "a")).as("handed to replicas with room").isFalse();
      assertThat(leads(node, "b")).isFalse();
      assertThat(cluster.isWhole()).isFalse();
      ClusterAdmin twice =
          new ClusterAdmin(
              client, cluster.addresses(), new ClusterHistory(simulation, TOPICS, 4), 3, 2);
      create(simulation, twice, "d");
      simulation.runUntil(() -> cluster.image().topic("d").isPresent(), LIMIT);
      assertThat(cluster.image().topic("d").orElseThrow().partitions().values())
          .as("placed on the brokers with room")
          .noneMatch(each -> each.isOn(1));

      disk.setCapacity(1L << 40);
      create(simulation, admin, "c");
      // Its replicas are in sync then. It may lead again only after minutes.
      simulation.runUntil(cluster::isWhole, LIMIT);
    }
  }

  private static void create(Simulation simulation, ClusterAdmin admin, String topic) {
    simulation.run(simulation.host("admin"), "create", () -> admin.create(List.of(topic), 4));
  }

  private static boolean leads(Node node, String topic) {
    return node.server().orElseThrow().partitions().led().stream()
        .anyMatch(partition -> partition.name().topic().equals(topic));
  }
}
