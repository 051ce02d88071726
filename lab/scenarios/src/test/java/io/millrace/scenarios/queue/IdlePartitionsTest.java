package io.millrace.scenarios.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.client.Client;
import io.millrace.client.admin.NewTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The fetches of a share session leave out partitions that have long been empty.
final class IdlePartitionsTest {
  @Test
  @Tag("slow")
  void aRecordInSuchAPartitionEndsTheWaitingFetch() {
    try (ClusterFixture site =
        new ClusterFixture(
            1,
            "share.coordinator.state.topic.num.partitions",
            "1",
            "share.coordinator.state.topic.replication.factor",
            "1",
            "share.coordinator.state.topic.min.isr",
            "1")) {
      site.run(
          () -> {
            try (Client client = site.connect()) {
              sendRarely(site, client);
            }
          });
    }
  }

  private static void sendRarely(ClusterFixture site, Client client) throws InterruptedException {
    client.admin().topics().create(NewTopic.of("jobs").withPartitions(16).withReplicas(1));
    List<String> handled = new ArrayList<>();
    try (var _ = client.queue("workers", "jobs").start(record -> handled.add(record.value()))) {
      site.sleep(Duration.ofSeconds(20));
      for (int i = 0; i < 12; i++) {
        // The pause shifts against the fetches and the reviews.
        site.sleep(Duration.ofMillis(6_000 + 130L * i));
        client.topic("jobs").send("key" + i, "job" + i);
        site.sleep(Duration.ofMillis(150));
        assertThat(handled).hasSize(i + 1).endsWith("job" + i);
      }
    }
  }
}
