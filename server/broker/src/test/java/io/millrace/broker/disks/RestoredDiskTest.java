package io.millrace.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.broker.fixture.OneTopicCluster;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedCluster.Node;
import io.millrace.client.admin.SettingsOf;
import io.millrace.protocol.Uuid;
import io.millrace.replication.LedPartition;
import io.millrace.simulator.DiskBackup;
import io.millrace.simulator.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Disks and metadata that go back in time.
@Tag("slow")
final class RestoredDiskTest {
  private static final Path DATA = OneTopicCluster.DATA;

  private final OneTopicCluster test =
      new OneTopicCluster(3, List.of(DATA), Map.of("min.insync.replicas", "2"));
  private final SimulatedCluster cluster = test.cluster;

  @AfterEach
  void close() {
    test.close();
  }

  private void crashAll() {
    cluster.nodes().stream().filter(node -> node.host().isUp()).forEach(Node::crash);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestoredReplicaLeadsOnlyAfterItHasCopied(boolean isSnapshotOfRunningNode) {
    test.write();
    Node restored = test.leader();
    List<Node> others = test.followers();
    if (!isSnapshotOfRunningNode) {
      restored.stop();
      test.await(() -> !restored.host().isUp());
    }
    DiskBackup backup = restored.host().disk().backUp(DATA);
    if (!isSnapshotOfRunningNode) {
      restored.restart();
      test.await(cluster::isWhole);
    }
    test.write();
    int acknowledged = test.read();
    others.getFirst().stop();
    test.await(() -> !others.getFirst().host().isUp());
    crashAll();

    restored.host().disk().restore(DATA, backup);
    restored.restart();
    others.getFirst().restart();
    test.await(restored::isServing);
    test.simulation.runFor(Duration.ofSeconds(30));
    assertThat(test.partition().hasLeader()).isFalse();

    others.getLast().restart();
    test.await(cluster::isWhole);
    assertThat(test.partition().uncleanEpoch()).isNegative();
    assertThat(test.read()).isEqualTo(acknowledged);
  }

  @Test
  void aReplicaThatWasLeavingARestoredDiskLeadsOnlyAfterItHasCopied() {
    List<Path> disks = List.of(DATA.resolve("first"), DATA.resolve("second"));
    try (OneTopicCluster two = new OneTopicCluster(3, disks, Map.of("min.insync.replicas", "2"))) {
      two.write();
      Node restored = two.leader();
      List<Node> others = two.followers();
      int from = two.list(restored, disks.getFirst()).contains("a-0") ? 0 : 1;
      DiskBackup backup = restored.host().disk().backUp(disks.get(from));
      two.write();
      int acknowledged = two.read();
      others.getFirst().stop();
      two.await(() -> !others.getFirst().host().isUp());

      Uuid source = two.partition().directory(restored.id());
      two.admin.moveReplica(restored.address(), disks.get(1 - from), new SplittableRandom(0));
      two.simulation.runUntil(() -> !two.partition().directory(restored.id()).equals(source));
      restored.crash();
      others.getLast().crash();
      restored.host().disk().restore(disks.get(from), backup);
      assertThat(two.list(restored, disks.get(1 - from))).doesNotContain("a-0");

      restored.restart();
      others.getFirst().restart();
      two.await(restored::isServing);
      two.simulation.runFor(Duration.ofSeconds(30));
      assertThat(two.partition().hasLeader()).isFalse();

      others.getLast().restart();
      two.await(two.cluster::isWhole);
      assertThat(two.read()).isEqualTo(acknowledged);
    }
  }

  @Test
  void anOrdinaryCrashCostsNoReplicaItsEligibility() {
    test.write();
    Node first = test.leader();
    Node second = test.followers().getFirst();
    crashAll();
    first.restart();
    second.restart();
    test.await(() -> first.isServing() && second.isServing() && test.partition().isr().size() == 2);
    assertThat(test.partition().uncleanEpoch()).isNegative();
  }

  @Test
  void aFollowerKeepsWhatItCutsOff() {
    test.write();
    Node old = test.leader();
    test.followers().forEach(node -> test.simulation.network().cut(old.name(), node.name()));
    LedPartition led =
        old.server().orElseThrow().partitions().find(OneTopicCluster.NAME).orElseThrow();
    long offset = led.log().logEndOffset();
    test.simulation.run(
        old.host(), "append", () -> led.append(Batches.at(old.host().clock().wallMs(), "x")));
    test.await(() -> test.partition().hasLeader() && test.leader() != old);
    // The client may first try the old leader, which does not answer.
    assertThat(test.write(Duration.ofSeconds(40))).isPositive();
    test.simulation.network().healAll();
    test.await(cluster::isWhole);

    List<String> kept =
        test.list(old, DATA).stream().filter(name -> name.endsWith("-truncated")).toList();
    assertThat(kept).singleElement().asString().startsWith("a-0.");
    assertThat(test.list(old, DATA.resolve(kept.getFirst())))
        .containsExactly("%020d.log".formatted(offset));
  }

  private void startWithEmptyControllers() {
    crashAll();
    cluster.loseMetadata();
    cluster.nodes().forEach(Node::restart);
  }

  private void startWithRealControllers() {
    crashAll();
    cluster.findMetadata();
    cluster.nodes().forEach(Node::restart);
    test.await(cluster::isWhole);
  }

  @Test
  void brokersRefuseEmptyControllersOfTheSameClusterId() {
    test.write();
    int acknowledged = test.read();
    startWithEmptyControllers();
    test.simulation.runFor(Duration.ofSeconds(30));

    assertThat(cluster.nodes())
        .noneMatch(Node::isServing)
        .anyMatch(node -> node.host().deaths() > 0);
    assertThat(cluster.nodes()).allMatch(node -> test.list(node, DATA).contains("a-0"));
    startWithRealControllers();
    assertThat(test.read()).isEqualTo(acknowledged);
  }

  @Test
  void straysOfAnOperatorsMistakeComeBackWithTheRealMetadata() {
    test.write();
    int acknowledged = test.read();
    cluster.set("accept.older.metadata", "true");
    startWithEmptyControllers();
    test.await(() -> cluster.nodes().stream().allMatch(Node::isServing));
    assertThat(cluster.nodes()).noneMatch(node -> test.list(node, DATA).contains("a-0"));

    // Relative to the real metadata the directories were rolled back, so an operator must elect a
    // leader.
    crashAll();
    cluster.findMetadata();
    cluster.nodes().forEach(Node::restart);
    test.await(() -> cluster.nodes().stream().allMatch(Node::isServing));
    test.admin.electUncleanly();
    test.await(cluster::isWhole);
    assertThat(test.read()).isEqualTo(acknowledged);
  }

  @Test
  void aBrokerWithoutLogsThatHasJoinedEmptyControllersReturnsToTheRealOnes() {
    try (Simulation simulation = new Simulation(3)) {
      SimulatedCluster young =
          new SimulatedCluster(
              simulation, 3, 3, List.of(DATA), Map.of(), SimulatedCluster.Seams.NONE);
      young.start(OneTopicCluster.LIMIT);
      young.nodes().forEach(Node::crash);
      young.loseMetadata();
      // The setting stands in for the chance that the stamps fit. Restarts then raise them.
      for (int round = 0; round < 4; round++) {
        young.set("accept.older.metadata", String.valueOf(round == 0));
        young.nodes().forEach(Node::restart);
        simulation.runUntil(young::isWhole, OneTopicCluster.LIMIT);
        simulation.runFor(Duration.ofSeconds(5));
        young.nodes().forEach(Node::crash);
      }
      young.findMetadata();
      young.nodes().forEach(Node::restart);
      simulation.runFor(Duration.ofSeconds(20));
      assertThat(young.nodes()).allMatch(Node::isServing);
    }
  }

  @Test
  void aSingleNodeRefusesItsMetadataFromABackup() {
    try (ClusterFixture alone =
        new ClusterFixture(1, 1, 0, List.of(DATA), Map.of(), SimulatedCluster.Seams.NONE)) {
      Node node = alone.cluster.node(1);
      Path metadata = DATA.resolve("__cluster_metadata-0");
      alone.cluster.start(ClusterFixture.LIMIT);
      alone.create("a", 1, 1, Map.of());
      DiskBackup backup = node.host().disk().backUp(metadata);
      alone.run(
          client ->
              client
                  .admin()
                  .settings()
                  .change(SettingsOf.TOPIC, "a", Map.of("retention.ms", Optional.of("-1"))));
      alone.run(client -> client.topic("a").send(null, "kept for ever"));
      alone.pass(Duration.ofSeconds(2));
      node.crash();
      node.host().disk().restore(metadata, backup);

      for (int start = 0; start < 5; start++) {
        node.restart();
        alone.await(() -> !node.host().isUp() || node.isServing());
        assertThat(node.lastFailure()).contains("accept.older.metadata=true");
        assertThat(node.isServing()).isFalse();
      }

      for (boolean accepts : List.of(true, false)) {
        alone.cluster.set("accept.older.metadata", String.valueOf(accepts));
        node.restart();
        alone.await(node::isServing);
        node.crash();
      }
    }
  }

  @Test
  void aSingleNodeThatHasRunWithOneOfItsDisksIsNotTakenForRestored() {
    List<Path> disks = List.of(DATA.resolve("first"), DATA.resolve("second"));
    try (ClusterFixture alone =
        new ClusterFixture(1, 1, 0, disks, Map.of(), SimulatedCluster.Seams.NONE)) {
      Node node = alone.cluster.node(1);
      for (int count : List.of(2, 2, 1, 1, 2)) {
        alone.cluster.set(
            "log.dirs",
            String.join(",", disks.subList(0, count).stream().map(Path::toString).toList()));
        node.start();
        alone.await(node::isServing);
        alone.pass(Duration.ofSeconds(10));
        node.stop();
        alone.await(() -> !node.host().isUp());
        node.host().restart();
      }
      assertThat(node.host().deaths()).isZero();
    }
  }
}
