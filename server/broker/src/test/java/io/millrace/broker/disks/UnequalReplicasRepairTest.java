package io.millrace.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.broker.fixture.ReplicaBatches;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Deadline;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.AlterClientQuotasRequest;
import io.millrace.protocol.message.AlterClientQuotasResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.replication.LedPartition;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.log.PartitionLog;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A leader is repaired from an in-sync follower whose files differ from its own.
final class UnequalReplicasRepairTest {
  private static final TopicPartition NAME = new TopicPartition("t", 0);

  private final ClusterFixture site =
      new ClusterFixture(
          3, "min.insync.replicas", "1", "balancer.enable", "false", "log.cleaner.enable", "false");

  @AfterEach
  void close() {
    site.close();
  }

  /// Writes one batch for each word, which is its key. `-k` deletes key k. Returns the leader and
  /// the follower.
  private List<SimulatedCluster.Node> write(Map<String, String> settings, String words) {
    site.create(NAME.topic(), 1, 2, settings);
    send(words);
    return site.cluster.image().partition(NAME).orElseThrow().replicas().stream()
        .map(site.cluster::node)
        .toList();
  }

  private void send(String words) {
    site.run(
        client -> {
          for (String word : words.split(" ", -1)) {
            client
                .topic(NAME.topic())
                .send(word.replace("-", ""), word.startsWith("-") ? null : word);
          }
        });
    site.pass(Duration.ofSeconds(10));
  }

  private static PartitionLog log(SimulatedCluster.Node node) {
    return ReplicaBatches.find(node, NAME).orElseThrow().log();
  }

  private void damage(SimulatedCluster.Node node, long first, long last) {
    Path file = log(node).path().resolve(LogNames.file(0, LogNames.LOG));
    byte[] bytes = node.host().disk().content(file).orElseThrow();
    for (BatchCursor batch = RecordBatches.over(ByteBuffer.wrap(bytes)); batch.next(); ) {
      if (batch.baseOffset() >= first && batch.baseOffset() <= last) {
        bytes[batch.position() + batch.sizeInBytes() - 1]++;
      }
    }
    node.host().disk().tamper(file, Optional.of(bytes));
  }

  /// Returns the keys that have a value afterwards, whichever replica leads.
  private String repair(SimulatedCluster.Node leader) {
    site.simulation.run(leader.host(), "report", () -> log(leader).home().damages().add(NAME, 0));
    site.pass(Duration.ofMinutes(1));
    site.await(site.cluster::isWhole);
    String keys = keys();
    site.leader(NAME.topic()).stop();
    site.pass(Duration.ofSeconds(10));
    assertThat(keys()).isEqualTo(keys);
    return keys;
  }

  private String keys() {
    Set<String> keys = new TreeSet<>();
    site.run(
        client -> {
          try (var records = client.topic(NAME.topic()).read().untilEnd()) {
            records.forEach(
                each -> {
                  if (each.value() == null) {
                    keys.remove(each.key());
                  } else {
                    keys.add(each.key());
                  }
                });
          }
        });
    return String.join(" ", keys);
  }

  @Test
  void damageThatBeginsInDeletedRecords() {
    SimulatedCluster.Node leader = write(Map.of(), "a b c d e f").getFirst();
    site.run(client -> client.admin().topics().trim(Map.of(NAME, 3L)));
    damage(leader, 1, 4);
    assertThat(repair(leader)).isEqualTo("d e f");
  }

  /// The follower that is asked first has deleted some or all of the records before its leader.
  @ParameterizedTest
  @CsvSource({"2", "5"})
  void recordsThatOneFollowerHasDeletedAreCopiedFromTheOther(long start) {
    site.create(NAME.topic(), 1, 3, Map.of());
    send("a b c d e f");
    SimulatedCluster.Node leader = site.leader(NAME.topic());
    SimulatedCluster.Node early =
        site.cluster.image().partition(NAME).orElseThrow().isr().stream()
            .filter(id -> id != leader.id())
            .map(site.cluster::node)
            .findFirst()
            .orElseThrow();
    site.simulation.run(early.host(), "delete", () -> log(early).followLogStartOffset(start));
    damage(leader, 1, 3);

    site.simulation.run(leader.host(), "report", () -> log(leader).home().damages().add(NAME, 0));
    site.pass(Duration.ofMinutes(1));

    assertThat(keys()).isEqualTo("a b c d e f");
  }

  /// The repair takes several fetches, each of which exceeds the quota.
  @Test
  void aThrottledResponseIsNoProofOfAGap() {
    SimulatedCluster.Node leader = write(Map.of(), "a b c d e f g h i j k").getFirst();
    setDefaultQuota(leader, false);
    damage(leader, 1, 9);
    site.simulation.run(leader.host(), "report", () -> log(leader).home().damages().add(NAME, 0));
    site.pass(Duration.ofMinutes(1));
    setDefaultQuota(leader, true);

    assertThat(repair(leader)).isEqualTo("a b c d e f g h i j k");
  }

  private void setDefaultQuota(SimulatedCluster.Node at, boolean removes) {
    var quota =
        AlterClientQuotasRequest.EntryData.builder()
            .entity(
                List.of(
                    AlterClientQuotasRequest.EntityData.builder()
                        .entityType("client-id")
                        .entityName(null)
                        .build()))
            .ops(
                List.of(
                    AlterClientQuotasRequest.OpData.builder()
                        .key("consumer_byte_rate")
                        .value(10)
                        .remove(removes)
                        .build()));
    var request = AlterClientQuotasRequest.builder().entries(List.of(quota.build())).build();
    site.run(
        _ -> {
          try (ConnectionPool pool = new ConnectionPool(site.host, "admin", 1 << 20)) {
            var response =
                (AlterClientQuotasResponse)
                    pool.call(
                        at.address(),
                        ApiKey.ALTER_CLIENT_QUOTAS,
                        (short) 1,
                        request,
                        Deadline.NEVER);
            assertThat(response.entries().getFirst().errorCode()).isZero();
          }
        });
    site.pass(Duration.ofSeconds(1));
  }

  @Test
  void overlappingDamageCostsOnlyTheOverlap() {
    List<SimulatedCluster.Node> nodes = write(Map.of(), "a b c d e f g");
    damage(nodes.getFirst(), 1, 2);
    damage(nodes.getLast(), 2, 4);
    assertThat(repair(nodes.getFirst())).isEqualTo("a b d e f g");
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "1, 4"})
  void aDeletedKeyStaysDeletedWhicheverReplicaHasCompacted(int compacted, int damagedOffset) {
    List<SimulatedCluster.Node> nodes =
        write(
            Map.of(
                "cleanup.policy",
                "compact",
                "segment.ms",
                "5000",
                "delete.retention.ms",
                "1000",
                "min.cleanable.dirty.ratio",
                "0"),
            "a b gone c -gone d");
    SimulatedCluster.Node node = nodes.get(compacted);
    site.cluster.set("log.cleaner.enable", "true");
    node.stop();
    site.await(() -> !node.host().isUp());
    node.restart();
    site.await(site.cluster::isWhole);
    // As in earlier versions, which purge tombstones without asking the other replicas.
    log(node).reshaping().holds().remove("replicas");
    IntStream.range(0, 8).forEach(_ -> send("e"));
    assertThat(log(node).view().segments().first().sizeInBytes())
        .isNotEqualTo(log(nodes.get(1 - compacted)).view().segments().first().sizeInBytes());

    damage(nodes.getFirst(), damagedOffset, damagedOffset);
    assertThat(repair(nodes.getFirst())).isEqualTo("a b c d e");
  }

  @Test
  void damageAcrossTheHighWatermarkDoesNotWaitForTheFollowerThatItHoldsUp() {
    List<SimulatedCluster.Node> nodes = write(Map.of("min.insync.replicas", "2"), "a b c");
    SimulatedCluster.Node leader = nodes.getFirst();
    SimulatedCluster.Node follower = nodes.getLast();
    Path copy = log(follower).path();
    follower.stop();
    site.await(() -> !follower.host().isUp());
    follower.host().disk().move(copy, Path.of("/gone"));
    site.simulation.run(
        leader.host(),
        "append",
        () -> {
          LedPartition led = leader.server().orElseThrow().partitions().find(NAME).orElseThrow();
          for (byte key = 'd'; key <= 'e'; key++) {
            led.appendRecords(
                new RecordBatchBuilder()
                    .append(leader.host().clock().wallMs(), new byte[] {key}, new byte[1])
                    .build());
          }
        });
    site.pass(Duration.ofSeconds(10));
    damage(leader, 2, 3);
    follower.restart();

    assertThat(repair(leader)).isEqualTo("a b e");
  }
}
