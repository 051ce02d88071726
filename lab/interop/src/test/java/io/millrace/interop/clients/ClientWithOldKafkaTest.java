package io.millrace.interop.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.Client;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.ops.cluster.Inventory;
import io.millrace.ops.lag.GroupCensus;
import io.millrace.protocol.TopicPartition;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Millrace's own client with Apache Kafka 3.9.
@Tag("interop")
final class ClientWithOldKafkaTest extends ClientContract {
  @RegisterExtension static final BrokerProcessExtension BROKER = BrokerProcessExtension.oldKafka();

  ClientWithOldKafkaTest() {
    super(BROKER);
  }

  /// It closes the connection on a version of DescribeCluster that it lacks.
  @Test
  void theConsoleGetsItsBrokersAndLag() throws Exception {
    try (Client client = Client.connect(BROKER.bootstrap())) {
      client.topic("census").send("k", "v");
      client.admin().groups().seek("census", Map.of(new TopicPartition("census", 0), 0L));
      assertThat(ClusterOperations.of(client).cluster().brokers()).hasSize(1);
      assertThat(GroupCensus.ofTopic(Inventory.of(client), "census").rows())
          .extracting(row -> row.total().records())
          .containsExactly(1L);
    }
  }

  @Test
  @Override
  void aQueueSharesOnePartition() {
    try (Client client = Client.connect(BROKER.bootstrap())) {
      assertThatThrownBy(() -> client.queue("queuers", "queued").start(_ -> {}))
          .hasMessageContaining("the cluster has no share groups");
      assertThat(client.admin().queues().exists("queuers")).isFalse();
    }
  }
}
