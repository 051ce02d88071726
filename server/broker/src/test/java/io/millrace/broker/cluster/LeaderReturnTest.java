package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.OneTopicCluster;
import io.millrace.broker.fixture.SimulatedCluster.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A restarted broker gets the partitions back that prefer it as their leader.
final class LeaderReturnTest {
  private static final Duration SOON = Duration.ofSeconds(6);

  private static OneTopicCluster start(Map<String, String> settings) {
    OneTopicCluster test = new OneTopicCluster(3, List.of(OneTopicCluster.DATA), settings);
    test.simulation.run(
        test.simulation.host("admin"), "create", () -> test.admin.create(List.of("many"), 12));
    // A new controller would not know of earlier crashes.
    test.cluster.quorum().calmDown();
    test.await(test.cluster::isWhole);
    return test;
  }

  private static long leaderships(OneTopicCluster test, Node node) {
    return test.cluster.image().topic("many").orElseThrow().partitions().values().stream()
        .filter(partition -> partition.leader() == node.id())
        .count();
  }

  private static void restart(OneTopicCluster test, Node node, boolean isInOrder) {
    if (isInOrder) {
      node.stop();
    } else {
      node.kill();
    }
    test.await(() -> !node.host().isUp() && leaderships(test, node) == 0);
    node.restart();
    test.await(() -> node.isServing() && test.cluster.isWhole());
  }

  @Test
  void rollingRestartsEndBalanced() {
    try (OneTopicCluster test = start(Map.of())) {
      for (int round = 0; round < 3; round++) {
        test.cluster.nodes().forEach(node -> restart(test, node, true));
        test.simulation.runFor(SOON);
        assertThat(test.cluster.nodes()).allMatch(node -> leaderships(test, node) == 4);
      }
    }
  }

  @Test
  @Tag("slow")
  void aBrokerThatKeepsCrashingHasToWaitLongerEachTime() {
    try (OneTopicCluster test = start(Map.of())) {
      Node node = test.leader();
      List<Long> afterEachCrash = new ArrayList<>();
      for (int crash = 0; crash < 4; crash++) {
        restart(test, node, false);
        test.simulation.runFor(Duration.ofSeconds(crash < 2 ? 6 : 40));
        afterEachCrash.add(leaderships(test, node));
      }
      assertThat(afterEachCrash).containsExactly(4L, 0L, 0L, 0L);
      test.simulation.runUntil(() -> leaderships(test, node) == 4, Duration.ofMinutes(6));
    }
  }

  @Test
  void nothingReturnsIfRebalancingIsOff() {
    try (OneTopicCluster test = start(Map.of("auto.leader.rebalance.enable", "false"))) {
      Node node = test.leader();
      restart(test, node, true);
      test.simulation.runFor(SOON.multipliedBy(5));
      assertThat(leaderships(test, node)).isZero();
    }
  }
}
