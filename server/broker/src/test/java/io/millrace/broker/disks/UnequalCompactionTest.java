package io.millrace.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.internal.access.Machinery;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The first replica is below its dirty ratio, and still has the value of a deleted key. A new one
/// compacts all that it has copied. A consumer that moves to it must find the tombstone.
@Tag("slow")
final class UnequalCompactionTest {
  private static final TopicPartition NAME = new TopicPartition("t", 0);
  private static final Duration RETENTION = Duration.ofSeconds(60);
  private static final Duration MOMENT = Duration.ofSeconds(20);

  private final ClusterFixture site =
      new ClusterFixture(
          3,
          "balancer.enable",
          "false",
          "log.cleaner.backoff.ms",
          "1000",
          "auto.leader.rebalance.enable",
          "false",
          "log.retention.check.interval.ms",
          "1000",
          "log.initial.task.delay.ms",
          "0");
  private int first;
  private int second;

  @BeforeEach
  void compactUnequally() {
    site.create(
        NAME.topic(),
        1,
        1,
        Map.of(
            "cleanup.policy",
            "compact",
            "segment.ms",
            "5000",
            "delete.retention.ms",
            String.valueOf(RETENTION.toMillis())));
    send("gone", "value");
    send("large", "x".repeat(10_000));
    send("gone", null);
    send("last", "value");
    first = site.leader(NAME.topic()).id();
    second = first % 3 + 1;
    assign(List.of(first, second));
    site.pass(RETENTION.plus(MOMENT));
    assertThat(offsetsOfKeyAt(first)).containsExactly(0L, 2L);
    assertThat(offsetsOfKeyAt(second)).containsExactly(2L);
  }

  @AfterEach
  void close() {
    site.close();
  }

  @Test
  void theTimeOfATombstoneBeginsWhenTheLastReplicaHasCompacted() {
    site.run(
        client ->
            client
                .admin()
                .settings()
                .change(
                    SettingsOf.TOPIC,
                    NAME.topic(),
                    Map.of("min.cleanable.dirty.ratio", Optional.of("0"))));
    assertExpiryAcrossRestartOf(first);
    assertThat(offsetsOfKeyAt(first)).isEmpty();
  }

  @Test
  void itBeginsAgainWhenAReplicaLeaves() {
    assign(List.of(second));
    assertExpiryAcrossRestartOf(second);
  }

  /// The restart neither shortens the time nor begins it again.
  private void assertExpiryAcrossRestartOf(int id) {
    long end = site.simulation.nanos() + RETENTION.toNanos();
    site.pass(MOMENT);
    SimulatedCluster.Node node = site.cluster.node(id);
    node.stop();
    site.await(() -> !node.host().isUp());
    node.restart();
    site.await(site.cluster::isWhole);
    site.pass(Duration.ofNanos(end - site.simulation.nanos()).minusSeconds(10));
    assertThat(offsetsOfKeyAt(second)).containsExactly(2L);
    site.pass(MOMENT);
    assertThat(offsetsOfKeyAt(second)).isEmpty();
  }

  private void send(String key, @Nullable String value) {
    site.run(client -> client.topic(NAME.topic()).send(key, value));
    site.pass(Duration.ofSeconds(10));
  }

  private void assign(List<Integer> replicas) {
    site.run(client -> new ClusterOperations(Machinery.of(client)).move(NAME, replicas));
    site.await(
        () ->
            Set.copyOf(site.cluster.image().partition(NAME).orElseThrow().isr())
                .equals(Set.copyOf(replicas)));
  }

  private List<Long> offsetsOfKeyAt(int id) {
    if (site.leader(NAME.topic()).id() != id) {
      site.run(client -> client.admin().topics().lead(NAME, id));
      site.await(() -> site.leader(NAME.topic()).id() == id && site.cluster.isKnownEverywhere());
    }
    return site.ask(
        client -> {
          List<Long> offsets = new ArrayList<>();
          try (var records = client.topic(NAME.topic()).read().untilEnd()) {
            records.forEach(
                each -> {
                  if ("gone".equals(each.key())) {
                    offsets.add(each.offset());
                  }
                });
          }
          return offsets;
        });
  }
}
