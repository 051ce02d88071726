package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Client;
import io.millrace.client.Topic;
import io.millrace.client.admin.NewTopic;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// How Millrace's client handles brokers that fail a whole request.
@MillraceTest
@Timeout(300)
final class NodeTroubleTest {
  /// An error response lists no topics, which does not mean that there are none.
  @Test
  void aRefusalIsNotTakenForADescriptionOfTheCluster(TestBroker broker) {
    broker.client().admin().topics().create(NewTopic.of("news"));
    broker.fail(ApiKey.METADATA, ErrorCode.UNKNOWN_SERVER_ERROR, 1);
    assertThat(broker.client().admin().topics().list()).hasSize(1);
    broker.fail(ApiKey.METADATA, ErrorCode.UNKNOWN_SERVER_ERROR, 1);
    assertThat(broker.client().nodes()).hasSize(1);
    try (Client client = Client.connect(broker.bootstrap())) {
      assertThat(client.describe("news").partitions()).hasSize(1);
      broker.fail(ApiKey.METADATA, ErrorCode.UNKNOWN_SERVER_ERROR, 1);
      Topic<String, String> others = client.topic("others");
      assertThat(others.send("key", "value").offset()).isZero();
    }
    assertThat(broker.faultsLeft()).isZero();
  }

  /// As after a request for which a broker ran out of memory.
  @Test
  void readersGoOnAfterAFailureInANode(TestBroker broker) {
    Topic<String, String> news = broker.client().topic("news");
    news.send("key", "value");
    broker.fail(ApiKey.FETCH, ErrorCode.UNKNOWN_SERVER_ERROR, 1);
    broker.fail(ApiKey.LIST_OFFSETS, ErrorCode.UNKNOWN_SERVER_ERROR, 1);
    assertThat(news.read().untilEnd()).hasSize(1);
    assertThat(broker.faultsLeft()).isZero();
  }
}
