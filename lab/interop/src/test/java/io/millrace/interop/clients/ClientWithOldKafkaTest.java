package io.millrace.interop.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.Client;
import io.millrace.interop.BrokerProcessExtension;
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
