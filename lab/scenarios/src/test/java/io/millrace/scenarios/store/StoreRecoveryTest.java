package io.millrace.scenarios.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.StoreCluster;
import io.millrace.client.internal.access.Machinery;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.TopicPartition;
import io.millrace.scenarios.cluster.StoreContents;
import io.millrace.tiering.backup.Manifest;
import io.millrace.tiering.bucket.Keys;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// What has to outlast a crash, a bad download or a restore, in a simulated cluster with a store.
final class StoreRecoveryTest {
  private static final TopicPartition PLAIN = new TopicPartition("plain", 0);

  @Test
  void producersWhoseBatchesHaveLeftTheDisksOutlastAPowerCut() {
    try (StoreCluster site = new StoreCluster(3)) {
      site.create("cold", 1, 3, StoreCluster.TIERED);
      site.write("cold", 0, 1);
      site.write("cold", 1, 100);
      site.awaitCold("cold");
      List<Long> before = producers(site, site.leader("cold"));

      site.restart();
      site.await(site.cluster::isWhole);

      assertThat(before).hasSize(2);
      assertThat(site.cluster.nodes()).allMatch(node -> producers(site, node).equals(before));
    }
  }

  private static String keyOf(Manifest manifest) {
    return manifest.changes().orElse(manifest.whole().getFirst()).key();
  }

  private static List<Long> producers(StoreCluster site, SimulatedCluster.Node node) {
    return site.log(node, "cold").activeProducers().stream()
        .map(each -> each.producerId())
        .sorted()
        .toList();
  }

  @Test
  void aManifestThatArrivesAfterItsObjectsWereSweptDoesNotCount() {
    try (StoreCluster site = new StoreCluster(1, "backup.history.ms", "0")) {
      StoreContents contents = new StoreContents(site.host, site.store);
      site.create("plain", 1, 1, Map.of());
      site.write("plain", 0, 1);
      site.awaitBackup();
      String key = keyOf(contents.manifests(site.cluster.image().archive()).getLast());
      byte[] late = site.store.read(key);
      site.await(() -> !site.store.keys().contains(key));

      site.store.write(key, late);

      assertThat(contents.manifests(site.cluster.image().archive()))
          .isNotEmpty()
          .noneMatch(each -> keyOf(each).equals(key));
      site.await(() -> !site.store.keys().contains(key));
    }
  }

  @Test
  void aRestoredPartitionSkipsOffsetsOnlyForItsFirstRecord() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("plain", 1, 1, Map.of());
      site.write("plain", 0, 5);
      site.awaitBackup();
      site.replace(1);
      var _ = site.restore(-1);

      assertThat(site.read("plain")).hasSize(5);
      assertThat(site.log(site.leader("plain"), "plain").logEndOffset()).isEqualTo(5);
      site.write("plain", 5, 6);
      assertThat(site.records("plain").getLast().offset()).isEqualTo(1_000_000_005);
    }
  }

  @Test
  void aSecondRestoreToAnotherPointIsRefused() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("plain", 1, 1, Map.of());
      site.write("plain", 0, 5);
      long middleMs = site.host.clock().wallMs();
      site.pass(Duration.ofSeconds(1));
      site.write("plain", 5, 10);
      site.awaitBackup();
      site.replace(1);

      assertThat(site.restore(middleMs, "plain").topics()).isEqualTo(1);
      assertThat(site.restore(middleMs, "plain").topics()).isZero();
      assertThatThrownBy(() -> site.restore(-1, "plain"))
          .hasMessageContaining("topic 'plain' was restored to another point already");
    }
  }

  @Test
  void aShareGroupGoesOnAfterWhatItHasAcknowledged() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("plain", 1, 1, Map.of());
      site.write("plain", 0, 20);
      site.run(
          client -> {
            client.admin().queues().seek("workers", Map.of(PLAIN, 0L));
            try (var _ = client.topic("plain").queue("workers").start(_ -> {})) {
              while (client.admin().queues().offsets("workers").getOrDefault(PLAIN, 0L) < 20) {
                site.host.clock().sleep(Duration.ofMillis(100));
              }
            }
          });
      site.awaitBackup();
      site.replace(1);

      assertThat(site.restore(-1).offsets()).singleElement().matches(each -> each.offset() == 20);
    }
  }

  @Test
  void settingsThatWouldKeepRecordsFromTheStoreAreRefused() {
    try (StoreCluster site = new StoreCluster(1)) {
      Map.of("remote.log.copy.disable", "true", "remote.copy.lag.ms", "5000")
          .forEach(
              (name, value) ->
                  assertThatThrownBy(
                          () ->
                              site.create(
                                  "cold",
                                  1,
                                  1,
                                  Map.of(
                                      "remote.storage.enable",
                                      "true",
                                      "local.retention.ms",
                                      "1000",
                                      name,
                                      value)))
                      .hasMessageContainingAll(name, "local.retention.ms"));
    }
  }

  @Test
  void anEmptiedBucketIsReportedAndFilledAgainFromTheDisks() {
    try (StoreCluster site = new StoreCluster(3)) {
      site.create("plain", 1, 3, Map.of());
      site.create("compacted", 1, 3, Map.of("cleanup.policy", "compact"));
      site.create("cold", 1, 3, StoreCluster.TIERED);
      List.of("plain", "compacted", "cold").forEach(topic -> site.write(topic, 0, 30));
      site.awaitCold("cold");
      site.awaitBackup();

      site.store.keys().forEach(site.store::remove);
      awaitProblem(site, "If they are lost for good, create that object");
      site.store.write(Keys.marker(site.cluster.image().archive().state().id()), new byte[1]);
      awaitProblem(site, "of cold-0: data/");
      site.run(client -> client.admin().topics().trim(Map.of(new TopicPartition("cold", 0), 30L)));
      site.await(() -> site.status().problems().isEmpty());
      site.awaitBackup();
      site.replace(1);
      var _ = site.restore(-1);

      assertThat(site.read("plain")).isEqualTo(StoreCluster.values(0, 30));
      assertThat(site.read("compacted")).isEqualTo(StoreCluster.values(0, 30));
    }
  }

  /// A problem with the store has the same effect as this setting.
  @Test
  void aNewReplicaCanBeMadeToCopyAllThatItsLeaderHasOnDisk() {
    try (StoreCluster site =
        new StoreCluster(3, "follower.fetch.last.tiered.offset.enable", "false")) {
      site.create("cold", 1, 1, StoreCluster.TIERED);
      site.write("cold", 0, 30);
      site.awaitCold("cold");
      site.set("cold", "local.retention.bytes", "-2");
      site.write("cold", 30, 60);
      site.await(() -> site.archive("cold").end() > 30);
      int target = site.leader("cold").id() % 3 + 1;

      site.run(
          client ->
              new ClusterOperations(Machinery.of(client))
                  .move(new TopicPartition("cold", 0), List.of(target)));
      site.await(() -> site.leader("cold").id() == target);

      assertThat(site.log(site.leader("cold"), "cold").logStartOffset()).isEqualTo(30);
      assertThat(site.read("cold")).isEqualTo(StoreCluster.values(0, 60));
    }
  }

  @Test
  void aLostObjectIsFoundWithoutAReaderAndWrittenAgain() {
    try (StoreCluster site = new StoreCluster(1)) {
      StoreContents contents = new StoreContents(site.host, site.store);
      site.create("plain", 1, 1, Map.of());
      site.write("plain", 0, 5);
      site.awaitBackup();

      site.dataKeys().forEach(site.store::remove);

      site.await(
          () ->
              contents
                  .dataKeys()
                  .containsAll(StoreContents.keysOf(site.cluster.image().archive())));
      assertThat(site.archive("plain").end()).isEqualTo(5);
    }
  }

  private static void awaitProblem(StoreCluster site, String text) {
    site.await(
        () ->
            site.cluster.image().archive().writers().values().stream()
                .anyMatch(each -> each.problem().contains(text)));
  }

  @Test
  void recordsThatCompactionHasRemovedStayAwayWhenTheTopicIsTiered() {
    try (StoreCluster site = new StoreCluster(1, "log.cleaner.backoff.ms", "500")) {
      site.create(
          "values",
          1,
          1,
          Map.of(
              "internal.segment.bytes",
              "4000",
              "cleanup.policy",
              "compact",
              "min.compaction.lag.ms",
              "5000"));
      site.write("values", 0, 40);
      site.awaitBackup();
      site.await(() -> site.log(site.leader("values"), "values").reshaping().compactedTo() > 0);
      site.pass(Duration.ofSeconds(5));
      var compacted = site.read("values");

      site.set(
          "values",
          "cleanup.policy",
          "delete",
          "remote.storage.enable",
          "true",
          "local.retention.bytes",
          "0");
      site.awaitCold("values");

      assertThat(site.read("values")).isEqualTo(compacted).hasSizeLessThan(40);
    }
  }
}
