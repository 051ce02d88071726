package io.millrace.scenarios.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.GrowingCluster;
import io.millrace.metadata.Partition;
import io.millrace.protocol.BrokerMode;
import java.util.Collection;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class RemovedBrokerTest {
  @AutoClose private final GrowingCluster test = new GrowingCluster(1, Map.of());

  @Test
  void itIsReplacedInATopicThatIsUndeleted() {
    test.start(4);
    test.await(() -> test.isEvenOn(1, 2, 3, 4));
    test.order(operations -> operations.configure("balancer.enable", "false"));
    assertThat(partitions()).anyMatch(each -> each.isOn(4));
    test.run(client -> client.admin().topics().delete("a"));
    test.cluster.node(4).kill();
    test.order(operations -> operations.setMode(4, BrokerMode.DRAINING));
    test.await(
        () -> test.replicasOn(4) == 0 && test.cluster.image().broker(4).orElseThrow().fenced());
    test.order(operations -> operations.setMode(4, BrokerMode.REMOVED));
    test.order(operations -> operations.unregister(4));
    test.run(client -> client.admin().topics().undelete("a", "a"));
    test.await(
        () -> partitions().stream().allMatch(each -> !each.isOn(4) && each.isr().size() == 3));
  }

  private Collection<Partition> partitions() {
    return test.cluster.image().topic("a").orElseThrow().partitions().values();
  }
}
