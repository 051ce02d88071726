package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.protocol.message.ErrorCode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `max.partitions.per.broker`, for each way in which clients add partitions.
@Timeout(300)
final class PartitionLimitTest {
  @TempDir Path directory;

  private static NewTopic topic(String name, int partitions) {
    return new NewTopic(name, partitions, (short) 1);
  }

  private static void assertRefused(KafkaFuture<Void> result) {
    assertThatThrownBy(result::get)
        .cause()
        .isInstanceOf(PolicyViolationException.class)
        .hasMessageContainingAll("limit is 10", "max.partitions.per.broker", "--heap");
  }

  @Test
  void aFullBrokerRefusesPartitionsUntilSomeAreDeleted() throws Exception {
    try (InProcessBroker broker =
            InProcessBroker.start(directory, "max.partitions.per.broker", "10");
        BrokerClient client = broker.connect();
        Admin admin = Admin.create(Map.of("bootstrap.servers", broker.endpoint().toString()))) {
      assertRefused(admin.createTopics(List.of(topic("a", 6), topic("b", 6))).all());
      Set<String> names = admin.listTopics().names().get();
      assertThat(names).as("the topics of one request count together").hasSize(1);
      String created = names.iterator().next();

      assertRefused(admin.createPartitions(Map.of(created, NewPartitions.increaseTo(11))).all());
      admin.createPartitions(Map.of(created, NewPartitions.increaseTo(10))).all().get();
      assertRefused(admin.createTopics(List.of(new NewTopic("c", Map.of(0, List.of(1))))).all());
      assertThat(client.metadata("auto").topics().getFirst().errorCode())
          .isEqualTo(ErrorCode.POLICY_VIOLATION.code());

      admin.deleteTopics(List.of(created)).all().get();
      admin.createTopics(List.of(topic("c", 10))).all().get();
      assertThat(admin.listConsumerGroupOffsets("g").partitionsToOffsetAndMetadata().get())
          .as("the internal topics are created on a full broker")
          .isEmpty();
    }
  }
}
