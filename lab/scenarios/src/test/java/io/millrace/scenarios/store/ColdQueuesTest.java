package io.millrace.scenarios.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.StoreCluster;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.internal.access.Machinery;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.RedriveOutcome;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.RedriveRecordsRequest;
import io.millrace.protocol.message.RedriveRecordsResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Queues whose records are only in the object store.
final class ColdQueuesTest {
  private static final TopicPartition COLD = new TopicPartition("cold", 0);

  private static StoreCluster withColdTopic(int records) {
    StoreCluster site = new StoreCluster(1);
    site.create("cold", 1, 1, StoreCluster.TIERED);
    site.write("cold", 0, records);
    site.awaitCold("cold");
    return site;
  }

  @Test
  void aQueueDeliversColdRecords() {
    try (StoreCluster site = withColdTopic(40)) {
      List<@Nullable String> delivered = new ArrayList<>();
      site.run(
          client -> {
            client.admin().queues().seek("workers", Map.of(COLD, 0L));
            try (var _ =
                client.queue("workers", "cold").start(each -> delivered.add(each.value()))) {
              while (delivered.size() < 40) {
                site.host.clock().sleep(Duration.ofMillis(100));
              }
            }
          });

      assertThat(delivered).containsExactlyInAnyOrderElementsOf(StoreCluster.values(0, 40));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void aRedriveWaitsForRecordsThatAreOnlyInTheStore(int latencySeconds) {
    try (StoreCluster site = withColdTopic(20)) {
      site.run(client -> client.admin().queues().seek("g", Map.of(COLD, 20L)));
      site.store.setLatency(Duration.ofSeconds(latencySeconds));
      site.run(
          client -> {
            TopicView topic = client.describe("cold");
            var request =
                new RedriveRecordsRequest("g", topic.id(), 0, List.of(0L), true, List.of());
            try {
              var first =
                  (RedriveRecordsResponse)
                      Machinery.of(client)
                          .once(
                              Objects.requireNonNull(Machinery.of(client).leader(COLD)).endpoint(),
                              VersionedRequest.of(ApiKey.REDRIVE_RECORDS, 0, request));
              assertThat(first.errorCode()).isZero();
            } catch (IOException e) {
              throw new AssertionError(e);
            }
            assertThat(client.admin().queues().redrive("g", topic, 0, List.of(0L), false))
                .containsEntry(0L, RedriveOutcome.REDRIVEN);
          });
    }
  }

  @Test
  void aRestoreBringsTheOffsetsOfAQueueBack() {
    try (StoreCluster site = withColdTopic(20)) {
      site.run(client -> client.admin().queues().seek("workers", Map.of(COLD, 7L)));
      site.awaitBackup();

      site.replace(1);
      site.restore(-1);

      site.run(
          client ->
              assertThat(client.admin().queues().offsets("workers")).isEqualTo(Map.of(COLD, 7L)));
    }
  }
}
