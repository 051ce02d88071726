package io.millrace.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.BrokerServer;
import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.ClusterAdmin;
import io.millrace.broker.fixture.ClusterHistory;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedCluster.Node;
import io.millrace.metadata.BrokerStorage;
import io.millrace.metadata.DirectoryStatus;
import io.millrace.metadata.Impairment;
import io.millrace.protocol.TopicPartition;
import io.millrace.replication.LedPartition;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.storage.producer.VerificationGuard;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Three brokers with two disks each. On one disk of a follower, no fsync returns.
final class HangingDiskTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final List<String> TOPICS = List.of("a");
  private static final int PARTITIONS = 24;
  private static final Path HEALTHY = Path.of("/data/first");
  private static final Path HANGING = Path.of("/data/second");

  private final Simulation simulation = new Simulation(5);
  private final SimulatedCluster cluster =
      new SimulatedCluster(
          simulation,
          3,
          3,
          List.of(HEALTHY, HANGING),
          Map.of("min.insync.replicas", "2", "num.replica.fetchers", "1"),
          SimulatedCluster.Seams.NONE);

  @AfterEach
  void close() {
    simulation.close();
  }

  @Test
  void aFollowerGoesOnCopyingToItsOtherDisk() {
    createPartitions();
    Node leader = cluster.node(1);
    Node follower = cluster.node(2);
    List<LedPartition> led = List.copyOf(leader.server().orElseThrow().partitions().led());
    List<LedPartition> healthy = copiedTo(follower, HEALTHY, led);
    List<LedPartition> hanging = copiedTo(follower, HANGING, led);

    follower.host().disk().faults().hang(HANGING);
    append(leader, hanging.get(0));
    append(leader, healthy.get(0));
    simulation.runFor(Duration.ofSeconds(2));
    assertThat(uncommitted(led)).containsExactly(hanging.get(0).name());

    // The follower knows by now that the disk hangs, and does not wait for it a second time.
    append(leader, hanging.get(1));
    append(leader, healthy.get(0));
    assertThat(uncommitted(led)).containsExactly(hanging.get(0).name(), hanging.get(1).name());

    follower.host().disk().faults().heal();
    simulation.runFor(Duration.ofSeconds(2));
    assertThat(uncommitted(led)).isEmpty();
  }

  @Test
  void aNewLogStartOnTheHangingDiskStopsNoOtherCopy() {
    createPartitions();
    Node leader = cluster.node(1);
    Node follower = cluster.node(2);
    List<LedPartition> led = List.copyOf(leader.server().orElseThrow().partitions().led());
    LedPartition healthy = copiedTo(follower, HEALTHY, led).getFirst();
    LedPartition hanging = copiedTo(follower, HANGING, led).getFirst();
    append(leader, hanging);
    follower.host().disk().faults().hang(HANGING);

    simulation.run(leader.host(), "delete", () -> hanging.deleteRecordsBefore(1));
    simulation.runFor(Duration.ofSeconds(1));
    append(leader, healthy);

    assertThat(uncommitted(led)).isEmpty();
  }

  @Test
  void newReplicasAvoidADiskWhoseWritesHang() {
    createPartitions();
    Node node = cluster.node(2);
    List<LedPartition> led = List.copyOf(cluster.node(1).server().orElseThrow().partitions().led());
    LedPartition hanging = copiedTo(node, HANGING, led).getFirst();
    node.host().disk().faults().freeze(HANGING);
    append(cluster.node(1), hanging);
    simulation.runFor(Duration.ofSeconds(40));
    assertThat(cluster.image().nodes().storageOf(node.id()).directories())
        .extracting(DirectoryStatus::impairment)
        .containsExactlyInAnyOrder(Impairment.NO_WRITES, Impairment.HANGS);

    SimulatedHost client = simulation.host("second admin");
    List<String> topics = List.of("b");
    ClusterHistory history = new ClusterHistory(simulation, topics, PARTITIONS);
    ClusterAdmin admin = new ClusterAdmin(client, cluster.addresses(), history, 3, 3);
    simulation.run(client, "create topics", () -> admin.create(topics, PARTITIONS));

    BrokerStorage storage = cluster.image().nodes().storageOf(node.id());
    assertThat(cluster.image().topic("b").orElseThrow().partitions().values())
        .extracting(partition -> storage.impairment(partition.directory(node.id())))
        .containsOnly(Impairment.NO_WRITES);
  }

  @Test
  void aNodeStartsWithoutADiskThatHangs() {
    createPartitions();
    Node node = cluster.node(2);
    node.kill();
    node.host().restart();
    node.host().disk().faults().hang(HANGING);

    node.start();
    simulation.runUntil(node::isServing, LIMIT);

    assertThat(node.server().orElseThrow().partitions().followed())
        .isNotEmpty()
        .allMatch(each -> each.log().path().startsWith(HEALTHY));
  }

  @Test
  void aStopNoticesThatItWaitsForTheDisk() {
    createPartitions();
    Node node = cluster.node(2);
    BrokerServer server = node.server().orElseThrow();
    List<Path> hung = new ArrayList<>();
    node.host().tasks().start("limit", () -> hung.add(server.awaitHungDirectory(Duration.ZERO)));
    simulation.runFor(Duration.ofSeconds(40));
    assertThat(hung).isEmpty();

    node.host().disk().faults().hang(HANGING);
    node.stop();
    simulation.runUntil(() -> !hung.isEmpty(), LIMIT);

    assertThat(hung).containsExactly(HANGING);
    assertThat(node.host().isUp()).isTrue();
  }

  private void createPartitions() {
    cluster.start(LIMIT);
    SimulatedHost client = simulation.host("admin");
    ClusterHistory history = new ClusterHistory(simulation, TOPICS, PARTITIONS);
    ClusterAdmin admin = new ClusterAdmin(client, cluster.addresses(), history, 3, 3);
    simulation.run(client, "create topics", () -> admin.create(TOPICS, PARTITIONS));
    simulation.runUntil(cluster::isWhole, LIMIT);
    simulation.runFor(Duration.ofSeconds(5)); // until the followers fetch
  }

  private List<LedPartition> copiedTo(Node node, Path directory, List<LedPartition> partitions) {
    List<LedPartition> found = new ArrayList<>();
    simulation.run(
        node.host(),
        "look",
        () -> {
          for (LedPartition partition : partitions) {
            if (node.host().disk().exists(directory.resolve(partition.name().toString()))) {
              found.add(partition);
            }
          }
        });
    return found;
  }

  /// Gives the followers time to fetch the record, so that each fetch is for one disk only.
  private void append(Node leader, LedPartition partition) {
    simulation.run(
        leader.host(),
        "append",
        () ->
            partition.append(
                Batches.at(leader.host().clock().wallMs(), "x"), VerificationGuard.NONE, null));
    simulation.runFor(Duration.ofMillis(300));
  }

  private static List<TopicPartition> uncommitted(List<LedPartition> partitions) {
    return partitions.stream()
        .filter(partition -> partition.highWatermark() < partition.log().logEndOffset())
        .map(LedPartition::name)
        .toList();
  }
}
