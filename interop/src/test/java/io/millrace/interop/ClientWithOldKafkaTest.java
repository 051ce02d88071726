package io.millrace.interop;

import org.junit.jupiter.api.extension.RegisterExtension;

/// Millrace's own client with Apache Kafka 3.9.
final class ClientWithOldKafkaTest extends ClientContract {
  @RegisterExtension static final TestBroker BROKER = TestBroker.oldKafka();

  ClientWithOldKafkaTest() {
    super(BROKER);
  }
}
