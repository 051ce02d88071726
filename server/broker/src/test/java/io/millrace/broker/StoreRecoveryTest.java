package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.TopicPartition;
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
      String key = contents.manifests(site.cluster.image().archive()).getLast().entry().key();
      byte[] late = site.store.read(key);
      site.await(() -> !site.store.keys().contains(key));

      site.store.write(key, late);

      assertThat(contents.manifests(site.cluster.image().archive()))
          .isNotEmpty()
          .noneMatch(each -> each.entry().key().equals(key));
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
              while (client.admin().queues().offsets("workers").get(PLAIN) < 20) {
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
}
