package io.millrace.scenarios.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.client.Client;
import io.millrace.client.internal.access.Machinery;
import io.millrace.host.Clock;
import io.millrace.ops.cluster.BackupOperations;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeArchiveResponse;
import io.millrace.protocol.message.RestoreClusterRequest;
import io.millrace.protocol.message.RestoreClusterResponse;
import io.millrace.protocol.record.RecordBatchBuilder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/// What clients must find on a node that has the sample of data format 3, or its backup.
final class Format3Sample implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final InProcessBroker broker;
  private final Client client;
  private final BackupOperations backup;

  Format3Sample(InProcessBroker broker) {
    this.broker = broker;
    this.client = Client.connect(broker.endpoint().toString());
    this.backup = new ClusterOperations(Machinery.of(client)).backup();
  }

  static List<String> values(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
  }

  List<String> read(String topic) {
    List<String> values = new ArrayList<>();
    try (var records = client.topic(topic).read().untilEnd()) {
      records.forEach(each -> values.add(String.valueOf(each.value())));
    }
    return values;
  }

  /// Appends a record with the time of the broker's clock, which is set to the past.
  void write(String topic, String value) throws IOException {
    try (BrokerClient raw = broker.connect()) {
      ByteBuffer batch =
          new RecordBatchBuilder()
              .append(broker.host().clock().wallMs(), null, value.getBytes(StandardCharsets.UTF_8))
              .build();
      BrokerClient.check(raw.produce(topic, 0, batch).errorCode());
    }
  }

  void assertHasWhatIsBackedUp() throws Exception {
    assertThat(read("tiered")).startsWith(values("", 50).toArray(String[]::new));
    assertThat(read("plain")).isEqualTo(values("", 10));
    assertThat(read("compacted")).endsWith("1", "2");
    assertThat(read("jobs")).isEqualTo(values("job", 5));
    assertThat(read("dlq.jobs")).containsExactly("job2");
    assertThat(client.admin().groups().offsets("readers"))
        .isEqualTo(Map.of(new TopicPartition("plain", 0), 4L));
    assertThat(client.admin().queues().offsets("workers"))
        .isEqualTo(Map.of(new TopicPartition("jobs", 0), 1L));
    try (HttpClient http = HttpClient.newHttpClient()) {
      URI schema =
          URI.create("http://" + broker.web().getFirst() + "/subjects/orders-value/versions/1");
      assertThat(
              http.send(
                      HttpRequest.newBuilder(schema).build(), HttpResponse.BodyHandlers.ofString())
                  .body())
          .contains("\"id\":1", "Order");
    }
  }

  /// The queue delivers the two records that were released, and none that was finished.
  void assertQueueGoesOn() {
    List<String> delivered = new ArrayList<>();
    try (var consumer =
        new KafkaShareConsumer<>(
            Map.<String, Object>of(
                "bootstrap.servers", broker.endpoint().toString(), "group.id", "workers"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.subscribe(List.of("jobs"));
      while (delivered.size() < 2) {
        for (ConsumerRecord<String, String> each : consumer.poll(Duration.ofMillis(100))) {
          delivered.add(each.value() + ", delivery " + each.deliveryCount().orElseThrow());
        }
      }
    }
    assertThat(delivered).containsExactly("job1, delivery 2", "job4, delivery 2");
  }

  void assertDeletedTopicComesBack() {
    client.admin().topics().undelete("deleted");
    assertThat(read("deleted")).isEqualTo(values("d", 2));
  }

  /// Waits until the backup has everything that was written so far. Returns the id of its archive.
  String awaitBackup() throws Exception {
    Clock clock = broker.host().clock();
    long beginMs = clock.wallMs();
    while (true) {
      DescribeArchiveResponse status = backup.describe(PATIENCE).orElseThrow();
      if (status.restorableAgeMs() >= 0
          && clock.wallMs() - status.restorableAgeMs() > beginMs + 200) {
        assertThat(status.problems()).isEmpty();
        return status.archiveId().toString();
      }
      clock.sleep(Duration.ofMillis(100));
    }
  }

  /// Does what `millrace restore` does. Returns the id of the archive.
  String restore(String url) throws IOException {
    RestoreClusterResponse restored =
        backup.restore(RestoreClusterRequest.builder().url(url).untilMs(-1).build());
    assertThat(backup.commit(restored.offsets()).values()).hasSize(2).allMatch(String::isEmpty);
    return restored.archiveId().toString();
  }

  @Override
  public void close() throws IOException {
    try (broker) {
      client.close();
    }
  }
}
