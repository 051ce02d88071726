package io.millrace.registry.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.MetricsPage;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(300)
final class ValidationMetricsTest {
  private static final String TOTAL = "millrace_validation_";
  private static final String BY_TOPIC = "millrace_topic_validation_";

  /// The number 1 in Avro, after the schema ID 1.
  private static final String GOOD = "\0\0\0\0\1\2";

  @TempDir Path directory;

  private static Admin admin(RegistryNode node) {
    return Admin.create(Map.of("bootstrap.servers", node.broker().endpoint().toString()));
  }

  private static void create(RegistryNode node, String topic, String validation) throws Exception {
    try (Admin admin = admin(node)) {
      Map<String, String> settings = Map.of("value.schema.validation", validation);
      admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(settings))).all().get();
    }
  }

  private static void produce(RegistryNode node, String topic, ByteBuffer batch) throws Exception {
    try (BrokerClient client = node.broker().connect()) {
      var _ = client.produce(topic, 0, batch);
    }
  }

  @Test
  void batchesAreCountedByTopicAndReason() throws Exception {
    try (RegistryNode node = RegistryNode.start(directory)) {
      create(node, "a", "full");
      create(node, "b", "id");
      create(node, "plain", "none");
      node.register("a-value", "int");

      produce(node, "a", Batches.of(GOOD, GOOD, GOOD));
      produce(node, "a", Batches.of(GOOD, "text", "\0\0\0\0\7\2"));
      produce(node, "a", Batches.of("\0\0\0\0\7\2"));
      produce(node, "a", Batches.of("\0\0\0\0\1"));
      produce(node, "a", Batches.of("text").putInt(Batches.CRC, 0));
      produce(node, "b", Batches.of(GOOD));
      produce(node, "plain", Batches.of("text"));

      assertThat(node.counted(BY_TOPIC + "rejected_batches_total"))
          .isEqualTo(
              Map.of(
                  "{topic=a,reason=no_schema_id}", 1.0,
                  "{topic=a,reason=unknown_schema}", 1.0,
                  "{topic=a,reason=mismatch}", 1.0,
                  "{topic=a,reason=unreadable}", 1.0,
                  "{topic=b,reason=wrong_subject}", 1.0));
      assertThat(node.counted(TOTAL + "rejected_batches_total").values())
          .containsExactly(1.0, 1.0, 1.0, 1.0, 1.0);
      assertThat(node.counted(BY_TOPIC + "batches_total"))
          .isEqualTo(Map.of("{topic=a}", 5.0, "{topic=b}", 1.0));
      assertThat(node.counted(BY_TOPIC + "records_total"))
          .isEqualTo(Map.of("{topic=a}", 8.0, "{topic=b}", 1.0));
      MetricsPage page = node.page();
      assertThat(page.value(TOTAL + "batches_total")).isEqualTo(6);
      assertThat(page.value(TOTAL + "records_total")).isEqualTo(9);
      assertThat(page.value(TOTAL + "seconds_total")).isPositive();
    }
  }

  @Test
  void aRegistryThatIsTurnedOffIsTheReason() throws Exception {
    try (RegistryNode node = RegistryNode.start(directory, "schema.registry.topic=")) {
      create(node, "a", "id");
      produce(node, "a", Batches.of(GOOD));

      assertThat(node.counted(TOTAL + "rejected_batches_total"))
          .isEqualTo(Map.of("{reason=registry_unavailable}", 1.0));
    }
  }

  @Test
  void aNewTopicDoesNotInheritTheCountsOfADeletedOne() throws Exception {
    try (RegistryNode node = RegistryNode.start(directory);
        Admin admin = admin(node)) {
      create(node, "a", "id");
      produce(node, "a", Batches.of("text"));
      admin.deleteTopics(List.of("a")).all().get();
      create(node, "a", "id");

      assertThat(node.page().samples().keySet()).noneMatch(name -> name.startsWith(BY_TOPIC));
      assertThat(node.page().value(TOTAL + "batches_total")).isOne();
    }
  }

  @Test
  void topicsBeyondTheLimitOfSeriesAreLeftOut() throws Exception {
    try (RegistryNode node = RegistryNode.start(directory, "metrics.max.series=1000")) {
      for (int i = 49; i >= 10; i--) {
        create(node, "t" + i, "id");
        produce(node, "t" + i, Batches.of("text"));
      }

      // Traffic takes 280 series, and partitions half of the rest. A topic needs 10.
      assertThat(node.counted(BY_TOPIC + "batches_total"))
          .hasSize(36)
          .containsKeys("{topic=t10}", "{topic=t45}");
      assertThat(node.page().value(TOTAL + "batches_total")).isEqualTo(40);
      assertThat(node.page().value("millrace_metrics_series_left_out")).isEqualTo(4 * 10 + 16 * 15);
    }
  }
}
