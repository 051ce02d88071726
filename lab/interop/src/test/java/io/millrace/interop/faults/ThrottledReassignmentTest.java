package io.millrace.interop.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.interop.KafkaClients;
import io.millrace.interop.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Kafka's `ReassignPartitionsCommand` with `--throttle`: the move keeps to the rate, and
/// `--verify` removes the throttle.
@Timeout(600)
@Tag("interop")
final class ThrottledReassignmentTest {
  private static final String TOOL = "org.apache.kafka.tools.reassign.ReassignPartitionsCommand";
  private static final int RATE = 500_000;
  private static final int RECORDS = 40;
  private static final int RECORD_BYTES = 100_000;

  /// For 4 MB, of which the first and the last fetch, 1 MB each, do not have to wait for the
  /// throttle.
  private static final Duration LEAST = Duration.ofSeconds(4);

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.with();

  @TempDir static Path folder;

  @Test
  void aMoveKeepsToItsRate() throws Exception {
    CLUSTER.createTopic("moved", List.of(List.of(1)), Map.of());
    try (var producer = CLUSTER.clients().producer()) {
      for (int i = 0; i < RECORDS; i++) {
        var _ = producer.send(new ProducerRecord<>("moved", 0, null, "x".repeat(RECORD_BYTES)));
      }
    }
    Path plan = folder.resolve("plan.json");
    Files.writeString(
        plan,
        """
        {"version": 1, "partitions": [{"topic": "moved", "partition": 0, "replicas": [2]}]}
        """);
    String[] file = {"--reassignment-json-file", plan.toString()};

    long beganNs = System.nanoTime();
    CLUSTER.kafkaTool(TOOL, "--execute", file[0], file[1], "--throttle", Integer.toString(RATE));
    assertThat(throttles())
        .containsExactlyInAnyOrder(
            "leader.replication.throttled.replicas=0:1",
            "follower.replication.throttled.replicas=0:2",
            "leader.replication.throttled.rate=" + RATE,
            "follower.replication.throttled.rate=" + RATE);
    KafkaClients.await(
        "the partition is moved",
        () -> CLUSTER.admin().listPartitionReassignments().reassignments().get().isEmpty());
    assertThat(Duration.ofNanos(System.nanoTime() - beganNs)).isGreaterThan(LEAST);

    assertThat(CLUSTER.kafkaTool(TOOL, "--verify", file[0], file[1]))
        .contains("Reassignment of partition moved-0 is completed", "Clearing topic-level");
    assertThat(throttles()).isEmpty();
    assertThat(CLUSTER.clients().readAll("moved")).hasSize(RECORDS);
  }

  /// The throttles set on the topic and on the destination broker.
  private static Set<String> throttles() throws Exception {
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, "moved");
    var broker = new ConfigResource(ConfigResource.Type.BROKER, "2");
    return CLUSTER.admin().describeConfigs(List.of(topic, broker)).all().get().values().stream()
        .flatMap(config -> config.entries().stream())
        .filter(
            entry ->
                entry.name().contains(".replication.throttled.")
                    && entry.source() != ConfigEntry.ConfigSource.DEFAULT_CONFIG)
        .map(entry -> entry.name() + "=" + entry.value())
        .collect(Collectors.toSet());
  }
}
