package io.millrace.broker.api.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClientWire;
import io.millrace.broker.fixture.OneTopicCluster;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.client.Client;
import io.millrace.host.Disk;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.simulator.SimulatedHost;
import io.millrace.storage.file.LogNames;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A record that is acknowledged with `acks=1` survives the end of the leader's process.
final class LeaderAcksTest {
  private static final Path SEGMENT =
      OneTopicCluster.DATA
          .resolve(OneTopicCluster.NAME.toString())
          .resolve(LogNames.file(0, LogNames.LOG));

  private static final ClientWire.Tap ACKS_LEADER =
      exchange -> {
        if (exchange.request() instanceof ProduceRequest produce) {
          exchange.changeRequest(produce.toBuilder().acks((short) 1).build());
        }
      };

  @Test
  void anUncommittedRecordIsInItsFileWhenItIsAcknowledged() {
    try (OneTopicCluster test = new OneTopicCluster(3, List.of(OneTopicCluster.DATA), Map.of())) {
      test.write();
      Disk disk = test.leader().host().disk();
      SimulatedHost host = test.simulation.host("producer");
      test.simulation.run(
          host,
          "produce",
          () -> {
            try (Client client =
                new ProductClients(test.cluster.addresses()).connect(host, ACKS_LEADER)) {
              for (int i = 0; i < 5; i++) {
                long before = disk.size(SEGMENT);
                var _ = client.topic(OneTopicCluster.NAME.topic()).send("key", "value").offset();
                assertThat(disk.size(SEGMENT)).isGreaterThan(before);
              }
            }
          });
    }
  }
}
