package io.millrace.broker.api.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.client.Client;
import io.millrace.client.fetch.Backlog;
import io.millrace.protocol.TopicPartition;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// How a broker reports a consumer's backlog.
@Timeout(300)
final class BacklogTest {
  @TempDir Path directory;

  @Test
  void theNextRecordsAreDescribed() throws Exception {
    try (InProcessBroker broker = InProcessBroker.start(directory);
        BrokerClient producer = broker.connect();
        Client client = Client.connect(broker.endpoint().toString())) {
      producer.create("single");
      producer.create("many");
      long before = System.currentTimeMillis();
      for (int i = 0; i < 10; i++) {
        producer.append("single", 0, Batches.of("v"));
        producer.append("many", 0, Batches.of("a", "b", "c", "d", "e", "f", "g", "h"));
      }
      TopicPartition single = new TopicPartition("single", 0);
      TopicPartition many = new TopicPartition("many", 0);
      Map<TopicPartition, Backlog> waiting =
          client.admin().offsets().backlog(Map.of(single, 4L, many, 75L)).orElseThrow();
      assertThat(waiting.get(single))
          .returns(10L, Backlog::end)
          .returns(10L, Backlog::stable)
          .returns(1, Backlog::recordsPerBatch)
          .matches(next -> next.timeMs() >= before - 1);
      assertThat(waiting.get(many)).returns(80L, Backlog::end).returns(8, Backlog::recordsPerBatch);
      assertThat(client.admin().offsets().backlog(Map.of(single, 10L)).orElseThrow().get(single))
          .isEqualTo(new Backlog(10, 10, -1, 0, 0));
    }
  }
}
