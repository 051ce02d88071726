package io.millrace.interop;

import org.junit.jupiter.api.extension.RegisterExtension;

/// Millrace's own client with Apache Kafka.
final class ClientWithKafkaTest extends ClientContract {
  @RegisterExtension
  static final BrokerProcessExtension BROKER = BrokerProcessExtension.kafka(quickQueues());

  ClientWithKafkaTest() {
    super(BROKER);
  }
}
