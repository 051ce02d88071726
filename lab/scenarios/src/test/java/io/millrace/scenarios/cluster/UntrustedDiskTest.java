package io.millrace.scenarios.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.broker.fixture.SimulatedCluster.Node;
import io.millrace.client.Client;
import io.millrace.client.admin.NewTopic;
import io.millrace.protocol.TopicPartition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compacted topics on disks that are damaged or put back.
@Tag("slow")
final class UntrustedDiskTest {
  private static final TopicPartition KEYS = new TopicPartition("keys", 0);

  private static void run(ClusterFixture scenario, Consumer<Client> program) {
    scenario.run(
        () -> {
          try (Client client = scenario.connect(false)) {
            program.accept(client);
          }
        });
  }

  @Test
  void groupsAreServedAfterTheLossOfTheirLastRecord() {
    try (ClusterFixture scenario = new ClusterFixture(3, "offsets.topic.replication.factor", "1")) {
      run(
          scenario,
          client -> {
            client.admin().topics().create(NewTopic.of("keys").withPartitions(1));
            List.of("1", "2").forEach(value -> client.topic("keys").send("key", value));
            List.of(1L, 2L)
                .forEach(offset -> client.admin().groups().seek("readers", Map.of(KEYS, offset)));
          });
      Node node = scenario.leader("__consumer_offsets");
      scenario.pass(Duration.ofMinutes(3)); // until the journal has no copy
      node.kill();
      Path file = ClusterFixture.DATA.resolve("__consumer_offsets-0/00000000000000000000.log");
      byte[] bytes = node.host().disk().content(file).orElseThrow();
      bytes[bytes.length - 2] ^= 1;
      node.host().disk().tamper(file, Optional.of(bytes));
      node.restart();
      run(
          scenario,
          client ->
              assertThat(client.admin().groups().offsets("readers")).isEqualTo(Map.of(KEYS, 1L)));
    }
  }

  @Test
  void aDiskThatIsPutBackRevivesNoKey() {
    try (ClusterFixture scenario =
        new ClusterFixture(3, "log.cleaner.backoff.ms", "500", "log.initial.task.delay.ms", "0")) {
      Map<String, String> settings =
          new TreeMap<>(
              Map.of(
                  "cleanup.policy",
                  "compact",
                  "delete.retention.ms",
                  "1000",
                  "max.compaction.lag.ms",
                  "500"));
      run(
          scenario,
          client -> {
            client.admin().topics().create(new NewTopic("keys", 1, 3, settings));
            client.topic("keys").send("erased", "value");
          });
      Node node = scenario.cluster.node(1);
      scenario.pass(Duration.ofSeconds(10));
      var old = node.host().disk().backUp(ClusterFixture.DATA);
      run(scenario, client -> client.topic("keys").send("erased", null));
      for (int i = 0; i < 4; i++) {
        run(scenario, client -> client.topic("keys").send("kept", "value"));
        scenario.pass(Duration.ofSeconds(20));
      }
      node.crash();
      node.host().disk().restore(ClusterFixture.DATA, old);
      node.restart();
      scenario.pass(Duration.ofSeconds(10));
      scenario.await(scenario.cluster::isWhole);
      run(scenario, client -> client.admin().topics().lead(KEYS, 1));
      Set<String> keys = new TreeSet<>();
      run(
          scenario,
          client ->
              client
                  .topic("keys")
                  .read()
                  .untilEnd()
                  .forEach(record -> keys.add(String.valueOf(record.key()))));
      assertThat(keys).containsExactly("kept");
    }
  }
}
