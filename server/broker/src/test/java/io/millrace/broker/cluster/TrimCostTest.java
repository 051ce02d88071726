package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.client.Client;
import io.millrace.protocol.TopicPartition;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// A checkpoint visits all logs of its directory, so DeleteRecords must not write one per
/// partition.
final class TrimCostTest {
  @Test
  void partitionsShareACheckpointBesideAProducer() {
    try (var test = new ClusterFixture(1)) {
      test.create("trimmed", 50, 1, Map.of());
      test.create("busy", 1, 1, Map.of());
      test.leader("busy").host().disk().faults().slow(Duration.ofMillis(5));
      test.host
          .tasks()
          .start(
              "producer",
              () -> {
                try (Client client = test.connect()) {
                  while (true) {
                    client.topic("busy").send("key", "value");
                  }
                }
              });
      test.pass(Duration.ofSeconds(1));
      Map<TopicPartition, Long> offsets = new TreeMap<>();
      for (int index = 0; index < 50; index++) {
        offsets.put(new TopicPartition("trimmed", index), 0L);
      }

      test.run(
          client -> {
            long before = generation(test);
            client.admin().topics().trim(offsets);
            assertThat(generation(test) - before).isBetween(1L, 3L);
          });
    }
  }

  private static long generation(ClusterFixture test) throws IOException {
    return DirectoryCheckpoint.read(test.leader("busy").host().disk(), ClusterFixture.DATA)
        .map(DirectoryCheckpoint.Content::generation)
        .orElse(0L);
  }
}
