package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.broker.fixture.OneTopicCluster;
import io.millrace.broker.fixture.ReplicaBatches;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.storage.recovery.RecoveryCase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class ReturningReplicaTest {
  @Test
  void aReplicaThatWasDeletedJustBeforeACrashReturnsWithoutAnAlarm() {
    try (var fixture =
        new OneTopicCluster(3, List.of(ClusterFixture.DATA), Map.of("balancer.enable", "false"))) {
      fixture.write();
      fixture.pass(Duration.ofSeconds(30));
      List<Integer> all = fixture.partition().replicas();
      SimulatedCluster.Node node = fixture.followers().getFirst();
      fixture.admin.reassign(
          OneTopicCluster.NAME, all.stream().filter(id -> id != node.id()).toList());
      fixture.await(() -> ReplicaBatches.find(node, OneTopicCluster.NAME).isEmpty());
      fixture.pass(Duration.ofMillis(10));
      node.kill();
      node.restart();
      fixture.await(fixture.cluster::isWhole);

      fixture.admin.reassign(OneTopicCluster.NAME, all);
      fixture.await(() -> fixture.partition().isr().contains(node.id()));

      assertThat(
              ReplicaBatches.find(node, OneTopicCluster.NAME).orElseThrow().log().damage().cases())
          .noneMatch(RecoveryCase::isDamage);
    }
  }
}
