package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterAdmin;
import io.millrace.broker.fixture.GrowingCluster;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.Series;
import io.millrace.broker.fixture.SimulatedCluster.Node;
import io.millrace.client.record.NewRecord;
import io.millrace.cluster.membership.InSyncCheck;
import io.millrace.host.Net;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DirectoryStatus;
import io.millrace.metadata.Impairment;
import io.millrace.metadata.Partition;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.Placement;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeBalanceResponse;
import io.millrace.simulator.SimulatedHost;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The balancer and the broker modes in a simulated cluster.
final class BalancerTest {
  private static final int SEEDS = Series.count(1, 30);
  private static final Duration A_WHILE = Duration.ofSeconds(15);
  private static final TopicPartition FIRST = new TopicPartition("a", 0);

  private static GrowingCluster with(String... setting) {
    return new GrowingCluster(1, InProcessBroker.settings(setting));
  }

  @Test
  @Tag("slow")
  void threeBrokersBecomeFiveAndThenFourUnderKills() {
    for (long seed = 0; seed < SEEDS; seed++) {
      try (GrowingCluster test =
          new GrowingCluster(seed, Map.of("balancer.throttled.rate", "4000"))) {
        growAndShrink(test, new SplittableRandom(seed));
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  private static void growAndShrink(GrowingCluster test, SplittableRandom random) {
    test.startLoad();
    test.simulation.runFor(Duration.ofSeconds(3));
    test.start(4, 5);
    killDuringMoves(test, random);
    test.await(() -> test.isEvenOn(1, 2, 3, 4, 5));

    test.order(operations -> operations.setMode(4, BrokerMode.DRAINING));
    killDuringMoves(test, random);
    test.await(() -> test.isEvenOn(1, 2, 3, 5));

    test.check();
  }

  private static void killDuringMoves(GrowingCluster test, SplittableRandom random) {
    test.await(() -> test.partitions().stream().anyMatch(Partition::isReassigning));
    test.cluster.quorum().deposeLeader();
    for (int kill = 0; kill < 2; kill++) {
      test.simulation.runFor(Duration.ofMillis(random.nextInt(400)));
      Node node = test.cluster.node(random.nextInt(1, 6));
      node.crash();
      test.simulation.runFor(Duration.ofMillis(random.nextInt(4_000)));
      node.restart();
      test.await(node::isServing);
    }
  }

  @Test
  void whileItIsOffItOnlyPlansAndDrains() {
    try (GrowingCluster test = with("balancer.enable", "false")) {
      List<List<Integer>> before = test.placement();
      test.start(4, 5);
      test.simulation.runFor(A_WHILE);
      assertThat(test.placement()).isEqualTo(before);
      var balance = (DescribeBalanceResponse) test.askOnce(operations -> operations.balance(1));
      assertThat(balance.plannedMoves()).isPositive();
      assertThat(balance.moves())
          .singleElement()
          .matches(move -> move.reason().equals("brokers differ in replicas"));

      test.order(operations -> operations.setMode(1, BrokerMode.DRAINING));
      test.await(() -> test.replicasOn(1) == 0);
      assertThat(test.replicasOn(2)).isEqualTo(10);

      test.order(operations -> operations.configure("balancer.enable", "true"));
      test.await(() -> test.isEvenOn(2, 3, 4, 5));
    }
  }

  @Test
  @Tag("slow")
  void aMoveToAFullDiskGoesToAnotherBroker() {
    try (GrowingCluster test =
        with("balancer.throttled.rate", "1024", "replica.fetch.max.bytes", "4096")) {
      test.order(operations -> operations.configure("balancer.enable", "false"));
      test.startLoad();
      test.simulation.runFor(A_WHILE);
      test.start(4);
      test.order(operations -> operations.setMode(3, BrokerMode.DRAINING));
      test.await(() -> test.replicasOn(4) > 0);
      test.simulation.runFor(Duration.ofSeconds(1));
      var disk = test.cluster.node(4).host().disk();
      disk.setCapacity(disk.usedBytes());
      assertThat(test.partitions()).anyMatch(each -> each.adding().contains(4));

      test.start(5);
      test.order(operations -> operations.configure("balancer.throttled.rate", "1000000"));

      test.await(() -> test.replicasOn(3) == 0);
      assertThat(test.replicasOn(5)).isPositive();
    }
  }

  @Test
  void aNewControllerDrainsNoMoreThanFits() {
    // The smallest journal is larger than this disk.
    try (GrowingCluster test = with("balancer.enable", "false", "log.journal.bytes", "0")) {
      test.create("large", 8, 3, Map.of());
      test.run(
          client -> {
            for (int i = 0; i < 16; i++) {
              client
                  .topic("large")
                  .send(
                      NewRecord.<String, String>of("key", "v".repeat(600_000))
                          .withPartition(i % 8));
            }
          });
      test.start(4);
      var disk = test.cluster.node(4).host().disk();
      disk.setCapacity(disk.usedBytes() + 6_000_000);
      test.simulation.runFor(A_WHILE);
      test.cluster.quorum().deposeLeader();

      test.order(operations -> operations.setMode(3, BrokerMode.DRAINING));
      test.simulation.runFor(A_WHILE);

      var balance = (DescribeBalanceResponse) test.askOnce(operations -> operations.balance(0));
      assertThat(balance.runningMoves()).isZero();
      assertThat(balance.toString()).contains("free disk space");
      assertThat(test.cluster.image().topic("large").orElseThrow().partitions().values())
          .anyMatch(each -> each.isOn(4));
      assertThat(test.cluster.image().nodes().storageOf(4).directories())
          .extracting(DirectoryStatus::impairment)
          .containsOnly(Impairment.NONE);
    }
  }

  /// Brokers do not report replicas below 1 MB, so the plan cannot know that they do not fit.
  @Test
  void aBrokerStopsCopiesThatWouldCostItRecordsAndTheBalancerGivesThemUp() {
    try (GrowingCluster test = with("balancer.enable", "false", "log.journal.bytes", "0")) {
      test.create("small", 40, 3, Map.of());
      test.run(
          client -> {
            for (int i = 0; i < 40; i++) {
              client
                  .topic("small")
                  .send(NewRecord.<String, String>of("key", "v".repeat(200_000)).withPartition(i));
            }
          });
      test.start(4);
      var disk = test.cluster.node(4).host().disk();
      long capacity = disk.usedBytes() + 6_000_000;
      disk.setCapacity(capacity);
      test.simulation.runFor(A_WHILE);

      test.order(operations -> operations.setMode(3, BrokerMode.DRAINING));
      long mostUsed = 0;
      for (int step = 0; step < 1_500; step++) {
        test.simulation.runFor(Duration.ofMillis(100));
        mostUsed = Math.max(mostUsed, disk.usedBytes());
      }

      // The reserve is a tenth of so small a disk.
      assertThat(mostUsed).isBetween(capacity * 75 / 100, capacity * 88 / 100);
      var balance = (DescribeBalanceResponse) test.askOnce(operations -> operations.balance(0));
      assertThat(balance.runningMoves()).isZero();
      assertThat(balance.toString()).contains("free disk space");

      disk.setCapacity(1L << 40);
      test.simulation.runUntil(
          () -> !test.cluster.image().topics().replicaCounts().containsKey(3),
          Duration.ofMinutes(5));
    }
  }

  @Test
  void aDrainOutlastsARestartAndKeepsNewTopicsAway() {
    try (GrowingCluster test = with()) {
      assertThat(test.tryOrder(operations -> operations.setMode(3, BrokerMode.DRAINING)))
          .contains("10 partitions are on every other broker");
      test.start(4);
      test.order(operations -> operations.setMode(3, BrokerMode.DRAINING));
      test.cluster.node(3).kill();
      test.cluster.node(3).restart();
      test.await(() -> test.cluster.node(3).isServing() && test.replicasOn(3) == 0);

      SimulatedHost host = test.simulation.host("creator");
      ClusterAdmin admin = new ClusterAdmin(host, test.cluster.addresses(), test.history, 4, 3);
      test.simulation.run(host, "create", () -> admin.create(List.of("later"), 8));

      assertThat(test.cluster.image().topic("later").orElseThrow().partitions().values())
          .noneMatch(each -> each.isOn(3));
    }
  }

  @Test
  void aBrokerThatWasRemovedWhileItWasDownStaysOut() {
    try (GrowingCluster test = with()) {
      test.start(4);
      test.await(() -> test.replicasOn(4) > 0);
      test.cluster.node(4).kill();
      test.order(operations -> operations.setMode(4, BrokerMode.DRAINING));
      test.await(
          () -> test.replicasOn(4) == 0 && test.cluster.image().broker(4).orElseThrow().fenced());
      test.order(operations -> operations.setMode(4, BrokerMode.REMOVED));
      assertThat(test.tryOrder(operations -> operations.addVoter(4, new Net.Endpoint("new", 9093))))
          .contains("Node 4 is being removed");
      test.order(operations -> operations.unregister(4));

      test.cluster.node(4).restart();
      test.simulation.runFor(Duration.ofSeconds(5));

      ClusterImage image = test.cluster.image();
      assertThat(image.broker(4)).isEmpty();
      assertThat(
              ClusterImage.of(image.offset(), image.epoch(), image.toRecords()).nodes().removed())
          .containsOnlyKeys(4);
    }
  }

  @Test
  void aNewVoterCannotHaveTheIdOfARunningBroker() {
    try (GrowingCluster test = with()) {
      test.start(4);
      assertThat(
              test.tryOrder(operations -> operations.addVoter(4, new Net.Endpoint("twin", 9093))))
          .contains("Node 4 is a running broker");
    }
  }

  @Test
  void aNewVoterCannotHaveAWildcardAddress() {
    try (GrowingCluster test = with()) {
      for (String host : List.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0")) {
        Net.Endpoint address = new Net.Endpoint(host, 9093);
        assertThat(test.tryOrder(operations -> operations.addVoter(4, address)))
            .contains("is a wildcard address");
      }
    }
  }

  @Test
  void aVoterIsNotRemoved() {
    try (GrowingCluster test = with()) {
      assertThat(test.tryOrder(operations -> operations.setMode(3, BrokerMode.REMOVED)))
          .contains("node 3 is a voter");
    }
  }

  @Test
  void itRestsWhileABrokerIsDownAndThenRebuildsItsReplicas() {
    try (GrowingCluster test = with("balancer.restore.after.ms", "30000")) {
      List<List<Integer>> before = test.placement();
      test.cluster.node(3).kill();
      test.start(4);
      test.simulation.runFor(A_WHILE);
      assertThat(test.placement()).isEqualTo(before);
      assertThat(
              ((DescribeBalanceResponse) test.askOnce(operations -> operations.balance(0)))
                  .waiting())
          .isEqualTo("broker 3 is down");

      test.await(() -> test.isEvenOn(1, 2, 4));
    }
  }

  @Test
  void aDeadReplicaThatHoldsUpAMoveIsReplacedToo() {
    try (GrowingCluster test = with("balancer.enable", "false")) {
      // More moves than the two new brokers may receive at once.
      test.create("many", 100, 3, Map.of());
      test.cluster.node(3).kill();
      test.await(() -> test.partitions().stream().noneMatch(each -> each.isr().contains(3)));
      // Broker 3 has missed commits, so it does not count as a complete replica.
      test.order(operations -> operations.configure("min.insync.replicas", "3"));
      test.start(4, 5);
      test.order(operations -> operations.setMode(2, BrokerMode.DRAINING));
      test.await(() -> test.partitions().stream().allMatch(each -> each.isr().size() == 3));
      assertThat(test.replicasOn(2)).isEqualTo(110);

      test.order(operations -> operations.setMode(3, BrokerMode.DRAINING));

      test.await(() -> test.isEvenOn(1, 4, 5));
    }
  }

  @Test
  void aBrokerInMaintenanceLeadsNothingAndKeepsItsReplicas() {
    try (GrowingCluster test = with("balancer.restore.after.ms", "5000")) {
      test.order(operations -> operations.setMode(3, BrokerMode.MAINTENANCE));
      assertThat(test.leadersOn(3)).isZero();
      assertThat(test.askOnce(operations -> operations.stopObstacles(3)).toString())
          .doesNotContain("partitions");
      test.start(4);
      test.cluster.node(3).kill();
      test.simulation.runFor(A_WHILE);
      assertThat(test.replicasOn(3)).isEqualTo(10);
      assertThat(test.askOnce(operations -> operations.stopObstacles(2)).toString())
          .contains("10 partitions would fall below min.insync.replicas");
      assertThat(InSyncCheck.obstacle(test.cluster.image(), 3))
          .hasValue("10 replicas of this broker are out of sync.");

      test.cluster.node(3).restart();
      test.await(() -> InSyncCheck.obstacle(test.cluster.image(), 3).isEmpty());
      assertThat(test.leadersOn(3)).isZero();
      test.order(operations -> operations.setMode(3, BrokerMode.NORMAL));

      assertThat(test.leadersOn(3)).isPositive();
    }
  }

  @Test
  void whatAnOperatorHasPlacedStaysUntilItIsUnpinned() {
    try (GrowingCluster test = with()) {
      Map<TopicPartition, List<Integer>> all = new TreeMap<>();
      test.history.partitions().forEach(name -> all.put(name, List.of(1, 2, 3)));
      test.order(operations -> operations.reassign(all, false, Placement.PINNED));
      test.start(4, 5);
      test.simulation.runFor(A_WHILE);
      assertThat(test.placement()).containsOnly(List.of(1, 2, 3));
      ClusterImage image = test.cluster.image();
      assertThat(ClusterImage.of(image.offset(), image.epoch(), image.toRecords()).partition(FIRST))
          .isEqualTo(image.partition(FIRST));

      test.order(operations -> operations.unpin(null));

      test.await(
          () ->
              test.isEvenOn(1, 2, 3, 4, 5)
                  && IntStream.rangeClosed(1, 5).allMatch(id -> test.leadersOn(id) > 0));
    }
  }

  /// The load writes faster than the throttle allows, so only counting the backlog lets moves end.
  /// Fetches are small, so that the first one cannot finish a move.
  @Test
  @Tag("slow")
  void movesAreThrottledCanBeCancelledAndEndUnderLoad() {
    try (GrowingCluster test =
        with("balancer.throttled.rate", "1024", "replica.fetch.max.bytes", "4096")) {
      test.startLoad();
      test.simulation.runFor(A_WHILE);
      test.start(4);
      test.await(() -> test.replicasOn(4) > 0);
      test.simulation.runFor(Duration.ofSeconds(2));
      assertThat(test.partitions()).anyMatch(Partition::isReassigning);

      test.order(operations -> operations.configure("balancer.paused", "true"));
      test.order(ClusterOperations::cancelMoves);
      assertThat(test.partitions()).noneMatch(Partition::isReassigning);
      assertThat(test.partitions()).allMatch(each -> each.replicas().getFirst() == each.leader());
      List<List<Integer>> cancelled = test.placement();
      test.simulation.runFor(Duration.ofSeconds(5));
      assertThat(test.placement()).isEqualTo(cancelled);

      test.order(operations -> operations.configure("balancer.paused", "false"));
      test.await(() -> test.isEvenOn(1, 2, 3, 4));
      test.check();
    }
  }
}
