package io.millrace.scenarios.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.client.Client;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.admin.Topics;
import io.millrace.protocol.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A queue whose topic is deleted and brought back.
final class UndeletedQueueTest {
  private static final TopicPartition A = new TopicPartition("a", 0);
  private static final TopicPartition B = new TopicPartition("b", 0);

  @FunctionalInterface
  private interface Program {
    void run(Client client, Topics topics) throws IOException, InterruptedException;
  }

  private static void run(ClusterFixture scenario, Program program) {
    scenario.run(
        () -> {
          try (Client client =
              scenario.connect(scenario.settings().committedOnly(true).createTopics(false))) {
            program.run(client, client.admin().topics());
          }
        });
  }

  private static void fill(Client client, String topic, int replicas, String... values) {
    client.admin().topics().create(NewTopic.of(topic).withPartitions(1).withReplicas(replicas));
    List.of(values).forEach(value -> client.topic(topic).send("key", value));
  }

  @Test
  void aShareGroupGoesOnWhereItWas() {
    try (ClusterFixture scenario =
        new ClusterFixture(
            1,
            "share.coordinator.state.topic.num.partitions",
            "1",
            "share.coordinator.state.topic.replication.factor",
            "1",
            "share.coordinator.state.topic.min.isr",
            "1",
            "share.coordinator.state.topic.prune.interval.ms",
            "5000")) {
      run(
          scenario,
          (client, topics) -> {
            fill(client, "a", 1, "1", "2", "3");
            fill(client, "other", 1);
            client.admin().queues().seek("workers", Map.of(A, 2L));
            topics.delete("a");
            try (var _ = client.queue("workers", "other").start(_ -> {})) {
              scenario.sleep(Duration.ofSeconds(20));
            }
            assertThat(client.admin().queues().offsets("workers")).doesNotContainKey(A);
            topics.undelete("a", "b");
            assertThat(client.admin().queues().offsets("workers")).containsEntry(B, 2L);
            List<String> handled = new ArrayList<>();
            try (var _ =
                client.queue("workers", "b").start(record -> handled.add(record.value()))) {
              scenario.await("a record", () -> !handled.isEmpty());
            }
            assertThat(handled).containsExactly("3");
          });
    }
  }
}
