package io.millrace.broker.api.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.StoreCluster;
import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.observe.Metric;
import io.millrace.client.record.NewRecord;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// A reader of many partitions that stops reading, as one behind a slow HTTP client does.
final class SlowReaderTest {
  private static final int PARTITIONS = 30;
  private static final int RECORD_BYTES = 200_000;

  @Test
  void itPrefetchesItsBufferAndNotABatchOfEachPartition() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("wide", PARTITIONS, 1, Map.of());
      site.run(
          writer -> {
            Map<TopicPartition, Long> starts = new TreeMap<>();
            for (int i = 0; i < PARTITIONS; i++) {
              writer
                  .topic("wide")
                  .send(
                      NewRecord.<String, String>of(null, "x".repeat(RECORD_BYTES))
                          .withPartition(i));
              starts.put(new TopicPartition("wide", i), 0L);
            }
            ClientSettings settings =
                ClientSettings.of(site.cluster.addresses().getFirst().toString())
                    .bufferBytes(512 << 10);
            try (Client reader = Client.on(site.host, settings);
                RecordStream records = reader.stream(starts, Map.of())) {
              site.host.clock().sleep(Duration.ofSeconds(10));
              assertThat(reader.metric(Metric.BYTES_FETCHED))
                  .isBetween((long) RECORD_BYTES, 1L << 20);
              for (int i = 0; i < PARTITIONS; i++) {
                assertThat(records.next(reader.in(StoreCluster.LIMIT))).isNotNull();
              }
            }
          });
    }
  }
}
