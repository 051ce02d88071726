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
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A trim beyond the uploaded records of a tiered partition takes effect in both tiers or in none.
final class TieredTrimTest {
  private static final String TOPIC = "tiered";
  private static final int PARTITIONS = 60;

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

  /// Tiering begins while the controller commits the partitions one by one.
  @ParameterizedTest
  @ValueSource(ints = {20, 100, 200})
  void aTrimOutlastsTheBeginningOfTiering(int msBeforeRound) {
    try (StoreCluster site = new StoreCluster(3, "backup.enable", "false")) {
      site.create(TOPIC, PARTITIONS, 1, Map.of("internal.segment.bytes", "1100"));
      site.run(client -> TieringSwitchesTest.write(client, TOPIC, PARTITIONS, 0, 20));
      site.pass(Duration.ofMillis(3_000 + Math.floorMod(300 - site.host.clock().wallMs(), 1_000)));
      site.set(TOPIC, "remote.storage.enable", "true");

      site.run(
          client -> {
            sleepUntilRound(site, client, msBeforeRound);
            TieringSwitchesTest.trim(client, TOPIC, PARTITIONS, 15);
          });
      site.pass(Duration.ofSeconds(10));

      assertThat(site.records(TOPIC)).hasSize(5 * PARTITIONS);
    }
  }

  @Test
  void tieringGoesOnWhileAFollowerCannotStoreItsStart() {
    try (StoreCluster site = new StoreCluster(3)) {
      uploadAll(site);
      site.pass(Duration.ofSeconds(10));
      SimulatedCluster.Node follower = site.cluster.node(site.leader(TOPIC).id() % 3 + 1);
      follower.host().disk().faults().hang(Path.of("/data0/millrace-checkpoint.tmp"));

      trimAndEndTiering(site);
      site.pass(Duration.ofSeconds(3));
      assertThat(site.archive(TOPIC).isTiered()).isTrue();

      follower.host().disk().faults().heal();
      site.await(() -> !site.archive(TOPIC).isTiered());
    }
  }

  /// A follower may still take the partition for tiered when it hears of the new start.
  @ParameterizedTest
  @ValueSource(ints = {-8, 0, 4, 8})
  void aTrimBesideTheEndOfTieringReachesAllReplicas(int msBeforeRound) {
    try (StoreCluster site = new StoreCluster(3)) {
      // The leader is then the controller, and hears of the end first.
      site.create("other", 1, 3, Map.of());
      uploadAll(site);
      for (SimulatedCluster.Node from : site.cluster.nodes()) {
        site.cluster.nodes().stream()
            .filter(to -> to.id() != from.id())
            .forEach(
                to ->
                    site.simulation.network().delay(from.name(), to.name(), Duration.ofMillis(2)));
      }
      passUntilSecond(site, 0);
      site.pass(Duration.ofMillis(300));
      site.set(TOPIC, "remote.storage.enable", "false", "remote.log.delete.on.disable", "true");

      site.run(
          client -> {
            client.topic(TOPIC).read().untilEnd().close();
            sleepUntilRound(site, client, msBeforeRound);
            trim(client);
          });

      assertThat(site.cluster.nodes())
          .allMatch(node -> site.log(node, TOPIC).logStartOffset() == 15);
    }
  }

  /// The client would give up before the next regular pass.
  @Test
  void aTrimOfARestoredTopicDoesNotWaitForLocalRetention() {
    try (StoreCluster site = new StoreCluster(3)) {
      site.create(TOPIC, 1, 3, Map.of());
      site.write(TOPIC, 0, 10);
      site.awaitBackup();
      site.replace(3);
      site.restore(-1);
      site.await(site.cluster::isWhole);
      site.write(TOPIC, 10, 20);
      site.editFiles("backup.interval.ms", "600000");
      site.editFiles("remote.log.manager.task.interval.ms", "600000");
      site.restart();
      site.pass(Duration.ofSeconds(5));
      long last = site.records(TOPIC).getLast().offset();

      site.run(client -> client.admin().topics().trim(Map.of(new TopicPartition(TOPIC, 0), last)));

      assertThat(site.read(TOPIC)).isEqualTo(StoreCluster.values(19, 20));
    }
  }

  /// Fetches the metadata first, so that the next request leaves at once.
  private static void sleepUntilRound(StoreCluster site, Client client, int msBefore)
      throws InterruptedException {
    assertThat(client.describe(TOPIC).partitions()).isNotEmpty();
    site.sleep(Duration.ofMillis(Math.floorMod(-site.host.clock().wallMs(), 1_000) - msBefore));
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
