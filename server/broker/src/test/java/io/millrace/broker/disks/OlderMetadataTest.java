package io.millrace.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.OneTopicCluster;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedCluster.Node;
import io.millrace.client.admin.SettingsOf;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The controllers start from a backup, and the brokers have their latest data.
@Tag("slow")
final class OlderMetadataTest {
  private static final Path DATA = OneTopicCluster.DATA;
  private static final Map<String, String> SETTINGS =
      Map.of("balancer.enable", "false", "auto.leader.rebalance.enable", "false");

  private static void restart(OneTopicCluster test, SimulatedCluster.Copy backup, boolean accepts) {
    List<Node> nodes = test.cluster.nodes();
    nodes.stream().filter(node -> node.host().isUp()).forEach(Node::crash);
    test.cluster.putBackMetadata(backup);
    test.cluster.set("accept.older.metadata", String.valueOf(accepts));
    nodes.forEach(Node::restart);
    test.pass(Duration.ofSeconds(30));
  }

  @Test
  void leaderEpochsContinueAboveThoseInTheLogs() {
    try (OneTopicCluster test = new OneTopicCluster(3, List.of(DATA), SETTINGS)) {
      SimulatedCluster.Copy backup = test.cluster.copy();
      for (int election = 0; election < 8; election++) {
        int next = test.followers().getFirst().id();
        test.run(client -> client.admin().topics().lead(OneTopicCluster.NAME, next));
        test.await(() -> test.partition().leader() == next);
      }
      test.write();
      int highest = test.partition().leaderEpoch();
      int acknowledged = test.read();

      restart(test, backup, true);
      test.await(test.cluster::isWhole);

      assertThat(test.partition().leaderEpoch()).isGreaterThan(highest);
      assertThat(test.read()).isEqualTo(acknowledged);
    }
  }

  @Test
  void aReplicaThatHasMovedSinceIsKept() {
    try (OneTopicCluster test = new OneTopicCluster(1, List.of(DATA), SETTINGS)) {
      SimulatedCluster.Copy backup = test.cluster.copy();
      Node target = test.cluster.node(test.leader().id() % 3 + 1);
      while (!test.partition().replicas().equals(List.of(target.id()))) {
        test.admin.reassign(OneTopicCluster.NAME, List.of(target.id()));
        test.pass(Duration.ofSeconds(1));
      }
      test.write();

      restart(test, backup, false);
      assertThat(target.isServing()).isFalse();
      assertThat(test.list(target, DATA)).contains("a-0");

      restart(test, backup, true);
      assertThat(target.isServing()).isTrue();
      assertThat(test.list(target, DATA)).anyMatch(name -> name.matches("a-0\\..*-stray"));
    }
  }

  @Test
  void idleBrokersRefuseABackupFromBeforeAChangeOfSettings() {
    try (OneTopicCluster test = new OneTopicCluster(3, List.of(DATA), SETTINGS)) {
      test.write();
      test.pass(Duration.ofSeconds(30));
      SimulatedCluster.Copy backup = test.cluster.copy();
      test.run(
          client ->
              client
                  .admin()
                  .settings()
                  .change(
                      SettingsOf.TOPIC,
                      OneTopicCluster.NAME.topic(),
                      Map.of("retention.ms", Optional.of("-1"))));
      test.pass(Duration.ofSeconds(5));

      restart(test, backup, false);

      assertThat(test.cluster.nodes()).noneMatch(Node::isServing);
    }
  }

  @Test
  void nothingIsCompactedByTheSettingsOfTheBackup() {
    try (OneTopicCluster test = new OneTopicCluster(3, List.of(DATA), SETTINGS)) {
      test.create("c", 1, 3, Map.of("cleanup.policy", "compact", "segment.ms", "1000"));
      SimulatedCluster.Copy backup = test.cluster.copy();
      test.run(
          client ->
              client
                  .admin()
                  .settings()
                  .change(SettingsOf.TOPIC, "c", Map.of("cleanup.policy", Optional.of("delete"))));
      for (int i = 0; i < 5; i++) {
        test.run(client -> client.topic("c").send("key", "value"));
        test.pass(Duration.ofSeconds(2));
      }

      restart(test, backup, true);

      List<Long> offsets = new ArrayList<>();
      test.run(
          client ->
              client.topic("c").read().untilEnd().forEach(each -> offsets.add(each.offset())));
      assertThat(offsets).hasSize(5);
    }
  }
}
