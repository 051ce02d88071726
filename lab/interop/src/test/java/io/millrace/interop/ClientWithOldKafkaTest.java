package io.millrace.interop;

import org.junit.jupiter.api.extension.RegisterExtension;

/// Millrace's own client with Apache Kafka 3.9.
final class ClientWithOldKafkaTest extends ClientContract {
  @RegisterExtension static final BrokerProcessExtension BROKER = BrokerProcessExtension.oldKafka();

  ClientWithOldKafkaTest() {
    super(BROKER);
  }
}
