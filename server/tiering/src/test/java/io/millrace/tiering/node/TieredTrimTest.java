package io.millrace.tiering.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.StoreCluster;
import io.millrace.client.Client;
import io.millrace.protocol.TopicPartition;
import io.millrace.simulator.SimulatedDisk;
import io.millrace.simulator.StoreFaults.Fault;
import io.millrace.storage.log.PartitionLog;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A trim beyond the uploaded records of a tiered partition takes effect in both tiers or in none.
final class TieredTrimTest {
  private static final String TOPIC = "tiered";

  @Test
  void aTrimWithoutAControllerLeavesNoHole() {
    try (StoreCluster site = new StoreCluster(3)) {
      uploadHalf(site);
      SimulatedCluster.Node leader = site.leader(TOPIC);

      trimWithoutAController(site);
      leader.kill();
      site.store.faults().heal();
      site.cluster.nodes().forEach(SimulatedCluster.Node::restart);
      site.await(() -> site.archive(TOPIC).end() == 20);

      assertThat(site.read(TOPIC)).isEqualTo(StoreCluster.values(0, 20));
    }
  }

  @Test
  void anAcknowledgedTrimIsInBothTiers() {
    try (StoreCluster site = new StoreCluster(1)) {
      uploadHalf(site);

      site.run(TieredTrimTest::trim);

      assertThat(site.archive(TOPIC).start()).isEqualTo(15);
      assertThat(site.log(site.leader(TOPIC), TOPIC).logStartOffset()).isEqualTo(15);
      site.store.faults().heal();
      assertThat(site.read(TOPIC)).isEqualTo(StoreCluster.values(15, 20));
    }
  }

  @Test
  void aTrimFreesAFullDiskWhileTheStoreIsDown() {
    try (StoreCluster site = new StoreCluster(1)) {
      uploadHalf(site);
      site.write(TOPIC, 20, 500);
      SimulatedDisk disk = site.leader(TOPIC).host().disk();
      long full = disk.usedBytes();
      disk.setCapacity(full);

      site.run(client -> client.admin().topics().trim(Map.of(new TopicPartition(TOPIC, 0), 499L)));

      site.await(() -> disk.usedBytes() < full - 50_000);
      assertThat(site.read(TOPIC)).isEqualTo(StoreCluster.values(499, 500));
    }
  }

  /// The partition is idle, so no record tells the leader what its followers have deleted.
  @Test
  void aTrimOutlastsTheEndOfTieringAndItsLeader() {
    try (StoreCluster site = withInterval("10000")) {
      // Rounds of uploads are at whole 10 s. Local retention runs every 5 s from a node's start.
      passUntilSecond(site, 2);
      site.cluster.nodes().forEach(SimulatedCluster.Node::kill);
      site.cluster.nodes().forEach(SimulatedCluster.Node::restart);
      site.await(site.cluster::isWhole);
      uploadAll(site);
      passUntilSecond(site, 8);

      trimAndEndTiering(site);
      assertThat(site.cluster.nodes().stream().map(node -> site.log(node, TOPIC).logStartOffset()))
          .as("the followers are behind")
          .containsExactlyInAnyOrder(0L, 0L, 15L);
      site.await(() -> !site.archive(TOPIC).isTiered());
      site.leader(TOPIC).kill();

      assertThat(site.read(TOPIC)).isEqualTo(StoreCluster.values(15, 20));
    }
  }

  /// @param second varies the distance to the next regular checkpoint
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4})
  void aTrimOutlastsTheEndOfTieringAndAPowerCut(int second) {
    try (StoreCluster site = new StoreCluster(3)) {
      uploadAll(site);
      passUntilSecond(site, second);
      SimulatedCluster.Node leader = site.leader(TOPIC);

      trimAndEndTiering(site);
      site.await(() -> !site.archive(TOPIC).isTiered());
      site.cluster.nodes().forEach(SimulatedCluster.Node::crash);
      site.cluster.nodes().stream()
          .filter(each -> each.id() != leader.id())
          .forEach(SimulatedCluster.Node::restart);

      assertThat(site.read(TOPIC)).isEqualTo(StoreCluster.values(15, 20));
    }
  }

  @Test
  void aTrimThatFailsWhileTieringBeginsLeavesTheLogAsItIs() {
    try (StoreCluster site = withInterval("600000")) {
      site.create(TOPIC, 1, 1, Map.of());
      site.write(TOPIC, 0, 20);
      site.set(TOPIC, "remote.storage.enable", "true");
      PartitionLog log = site.log(site.leader(TOPIC), TOPIC);
      site.await(() -> log.futureRemote() != null);
      assertThat(log.remote()).isNull();

      trimWithoutAController(site);

      assertThat(log.logStartOffset()).isZero();
    }
  }

  private static StoreCluster withInterval(String ms) {
    return new StoreCluster(3, "backup.interval.ms", ms, "remote.log.manager.task.interval.ms", ms);
  }

  private static void passUntilSecond(StoreCluster site, int ofTen) {
    site.pass(Duration.ofMillis(Math.floorMod(ofTen * 1000L - site.host.clock().wallMs(), 10_000)));
  }

  private static void trimWithoutAController(StoreCluster site) {
    int leader = site.leader(TOPIC).id();
    site.run(
        client -> {
          assertThat(client.admin().topics().list()).isNotEmpty();
          site.cluster.nodes().stream()
              .filter(each -> each.id() != leader)
              .forEach(SimulatedCluster.Node::kill);
          assertThatThrownBy(() -> trim(client)).hasMessageContaining("REQUEST_TIMED_OUT");
        });
  }

  private static void uploadAll(StoreCluster site) {
    site.create(TOPIC, 1, 3, Map.of("remote.storage.enable", "true"));
    site.write(TOPIC, 0, 20);
    site.await(() -> site.archive(TOPIC).isTiered() && site.archive(TOPIC).end() == 20);
  }

  private static void trimAndEndTiering(StoreCluster site) {
    site.run(TieredTrimTest::trim);
    site.set(TOPIC, "remote.storage.enable", "false", "remote.log.delete.on.disable", "true");
  }

  private static void uploadHalf(StoreCluster site) {
    site.create(TOPIC, 1, 1, StoreCluster.TIERED);
    site.write(TOPIC, 0, 10);
    site.await(() -> site.archive(TOPIC).isTiered() && site.archive(TOPIC).end() == 10);
    site.store.faults().set(Fault.DOWN);
    site.write(TOPIC, 10, 20);
  }

  private static void trim(Client client) {
    client.admin().topics().trim(Map.of(new TopicPartition(TOPIC, 0), 15L));
  }
}
