package io.millrace.interop.clients;

import io.millrace.interop.BrokerProcessExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Millrace's own client with Apache Kafka.
@Tag("interop")
final class ClientWithKafkaTest extends ClientContract {
  @RegisterExtension
  static final BrokerProcessExtension BROKER = BrokerProcessExtension.kafka(quickQueues());

  ClientWithKafkaTest() {
    super(BROKER);
  }
}
