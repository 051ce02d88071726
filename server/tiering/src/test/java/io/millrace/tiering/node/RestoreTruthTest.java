package io.millrace.tiering.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.StoreCluster;
import io.millrace.client.internal.access.Machinery;
import io.millrace.client.record.NewRecord;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.RestoreClusterResponse;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.simulator.SimulatedDisk;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.segment.LogSegments;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A restore says "complete" only if it is, whatever has happened to the cluster before.
@Tag("slow")
final class RestoreTruthTest {
  private static final TopicPartition PLAIN = new TopicPartition("plain", 0);
  private static final Map<String, String> COMPACTED =
      Map.of(
          "cleanup.policy",
          "compact",
          "internal.segment.bytes",
          "4000",
          "min.cleanable.dirty.ratio",
          "0.01");

  private static void pass(StoreCluster site, int seconds) {
    site.pass(Duration.ofSeconds(seconds));
  }

  /// Writes ten records, and returns a time at which the backup has them and nothing else happens.
  private static long writeTen(StoreCluster site, Map<String, String> settings) {
    site.create("plain", 1, site.cluster.nodes().size(), settings);
    site.write("plain", 0, 10);
    site.awaitBackup();
    pass(site, 3);
    long nowMs = site.host.clock().wallMs();
    pass(site, 3);
    return nowMs;
  }

  private static void assertGap(RestoreClusterResponse response, String words) {
    assertThat(response.isPartial()).isTrue();
    assertThat(response.notes()).anyMatch(note -> note.contains(words));
  }

  @Test
  void aReplicaOfAPurgedRestoreDoesNotJoinTheNextOne() {
    try (StoreCluster site = new StoreCluster(3)) {
      writeTen(site, Map.of());
      Uuid archive = site.archiveId();
      site.replace(3);
      site.restore(archive, -1, "plain");
      site.write("plain", 100, 103);
      SimulatedCluster.Node down = site.cluster.node(1 + site.leader("plain").id() % 3);
      down.stop();
      pass(site, 10);
      site.run(client -> client.admin().topics().purge("plain"));
      assertThat(site.restore(archive, -1, "plain").topics()).isOne();
      pass(site, 1); // Another broker may still show the purged topic to a new client.
      site.write("plain", 10, 15);
      down.restart();
      site.await(site.cluster::isWhole);

      site.run(
          client -> new ClusterOperations(Machinery.of(client)).move(PLAIN, List.of(down.id())));
      site.await(() -> site.leader("plain") == down);
      assertThat(site.read("plain")).isEqualTo(StoreCluster.values(0, 15));
      assertThat(site.restore(archive, -1).topics()).isZero();
    }
  }

  @Test
  void aBackupThatIsTurnedOnIsCompleteOnlyAfterItsFirstUpload() {
    try (StoreCluster site = new StoreCluster(3, "backup.enable", "false")) {
      site.create("plain", 1, 3, Map.of());
      site.write("plain", 0, 300);
      pass(site, 5);
      site.editFiles("backup.enable", "true");
      site.store.setUplink(2_000);
      site.restart();
      site.await(site.cluster::isWhole);
      pass(site, 20);
      assertThat(site.status().restorableAgeMs()).isEqualTo(-1);

      site.store.setUplink(0);
      site.awaitBackup();
      site.replace(1);
      site.restore(-1);
      assertThat(site.read("plain")).hasSize(300);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain-0/", "plain-0/00000000000000000000.log"})
  void theBackupKeepsWhatTheOnlyReplicaHasLost(String removed) {
    try (StoreCluster site = new StoreCluster(1, "backup.history.ms", "5000")) {
      writeTen(site, Map.of("internal.segment.bytes", "1500"));
      SimulatedCluster.Node node = site.leader("plain");
      node.stop();
      pass(site, 5);
      SimulatedDisk disk = node.host().disk();
      disk.files(site.cluster.directories().getFirst()).stream()
          .filter(file -> file.toString().contains(removed))
          .forEach(file -> disk.tamper(file, Optional.empty()));
      node.restart();
      pass(site, 60);

      String problem = site.status().problems().getFirst();
      assertThat(problem).contains("plain-0 has lost offsets 0 to ");
      Uuid archive = site.archiveId();
      site.replace(1);
      assertGap(site.restore(archive, -1), "plain-0 has lost offsets 0 to ");
      site.replace(1);
      site.restore(
          archive, Instant.parse(problem.replaceAll(".*--until (\\S+) .*", "$1")).toEpochMilli());
      assertThat(site.read("plain")).isEqualTo(StoreCluster.values(0, 10));
    }
  }

  @Test
  void aSegmentThatWasPutBackIsNoLossWhenItIsDeleted() {
    try (StoreCluster site = new StoreCluster(1)) {
      writeTen(site, Map.of("internal.segment.bytes", "1000"));
      SimulatedCluster.Node node = site.leader("plain");
      LogSegments segments = site.log(node, "plain").view().segments();
      Path file = segments.get(1).file().path();
      long end = segments.get(2).baseOffset();
      SimulatedDisk disk = node.host().disk();
      node.stop();
      pass(site, 5);
      byte[] content = disk.content(file).orElseThrow();
      disk.tamper(file, Optional.empty());
      node.restart();
      pass(site, 30);
      node.stop();
      pass(site, 5);
      disk.tamper(Path.of(file + LogNames.RESTORED), Optional.of(content));
      node.restart();
      pass(site, 30);
      assertThat(site.read("plain")).isEqualTo(StoreCluster.values(0, 10));

      site.run(client -> client.admin().topics().trim(Map.of(PLAIN, end)));
      site.awaitBackup();

      assertThat(site.status().problems()).isEmpty();
    }
  }

  @Test
  void aDamagedCompactedLogReplacesItsBackupOnlyWithAReport() {
    try (StoreCluster site = new StoreCluster(1, "backup.history.ms", "5000")) {
      site.create("plain", 1, 1, COMPACTED);
      site.run(
          client ->
              StoreCluster.values(0, 10)
                  .forEach(value -> client.topic("plain").send(value, value)));
      site.awaitBackup();
      pass(site, 30);
      SimulatedDisk disk = site.leader("plain").host().disk();
      Path segment =
          site.log(site.leader("plain"), "plain").path().resolve("00000000000000000000.log");
      byte[] bytes = disk.content(segment).orElseThrow();
      bytes[1_200] ^= 0x55;
      disk.tamper(segment, Optional.of(bytes));
      assertThat(site.read("plain")).hasSize(9);
      site.write("plain", 100, 500);
      site.await(() -> !site.status().problems().isEmpty());
      pass(site, 30);
      assertThat(site.storeHas(StoreCluster.values(2, 3).getFirst())).isTrue();

      assertThat(site.skipLost()).singleElement().asString().contains("has lost offsets 2 to 2");
      site.await(() -> !site.storeHas(StoreCluster.values(2, 3).getFirst()));
      assertThat(site.status().problems()).isEmpty();
    }
  }

  @Test
  void aTransactionWhoseMarkerWasLostBeforeItsUploadIsNamed() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("plain", 1, 1, Map.of("backup.enable", "false"));
      site.run(
          client -> {
            try (var transactions = client.transactions("id", Duration.ofMinutes(1))) {
              for (String value : List.of("before", "named", "later")) {
                transactions.run(each -> each.send(client.topic("plain"), "key", value).join());
              }
            }
          });
      pass(site, 3);
      SimulatedCluster.Node node = site.leader("plain");
      Path log = site.log(node, "plain").path();
      node.kill();
      SimulatedDisk disk = node.host().disk();
      disk.files(Path.of("/")).stream()
          .filter(file -> file.toString().matches(".*/millrace-(journal.*|checkpoint)"))
          .forEach(file -> disk.tamper(file, Optional.empty()));
      Path segment = log.resolve(LogNames.file(0, LogNames.LOG));
      byte[] bytes = disk.content(segment).orElseThrow();
      for (BatchCursor batch = RecordBatches.over(ByteBuffer.wrap(bytes)); batch.next(); ) {
        if (batch.baseOffset() == 3) {
          bytes[batch.position() + batch.sizeInBytes() - 1]++;
        }
      }
      disk.tamper(segment, Optional.of(bytes));
      node.restart();
      site.set("plain", "backup.enable", "true");
      pass(site, 10);
      site.awaitBackup();
      site.replace(1);

      assertGap(
          site.restore(-1),
          "between offsets 3 and 3 before their upload. The transactions that begin at offsets [2]");
      assertThat(site.read("plain")).contains("before", "later");
    }
  }

  @Test
  void aTimeBeforeAnEarlierRestoreIsFoundInTheOlderArchive() {
    try (StoreCluster site = new StoreCluster(1)) {
      long untilMs = writeTen(site, Map.of());
      site.replace(1);
      pass(site, 10);
      site.restore(-1);
      pass(site, 5);
      site.awaitBackup();
      Uuid later = site.archiveId();
      site.replace(1);

      assertGap(site.restore(later, untilMs), "history begins at");
      site.restore(untilMs);
      assertThat(site.read("plain")).isEqualTo(StoreCluster.values(0, 10));
    }
  }

  @Test
  void aTrimBeforeTheNextKeptStateIsNamed() {
    try (StoreCluster site = quietSite()) {
      writeTen(site, Map.of());
      pass(site, 620);
      long untilMs = site.host.clock().wallMs();
      pass(site, 30);
      site.run(client -> client.admin().topics().trim(Map.of(PLAIN, 10L)));
      pass(site, 1_300);
      site.replace(1);

      assertGap(site.restore(untilMs), "trimmed or compacted away");
    }
  }

  /// The state before the restored time knows neither the records nor the settings that matter.
  @Test
  void removalsBetweenTwoKeptStatesAreNamed() {
    try (StoreCluster site = quietSite()) {
      Map<String, String> deleting = new TreeMap<>(COMPACTED);
      deleting.put("cleanup.policy", "delete");
      List.of("trimmed", "switched", "reverted", "untouched")
          .forEach(topic -> site.create(topic, 1, 1, deleting));
      beginPeriod(site);
      site.create("young", 1, 1, COMPACTED);
      site.create("youngTrimmed", 1, 1, deleting);
      site.create("youngUntouched", 1, 1, deleting);
      List.of("trimmed", "untouched", "youngTrimmed", "youngUntouched")
          .forEach(topic -> site.write(topic, 0, 10));
      List.of("switched", "reverted", "young").forEach(topic -> site.write(topic, 0, 1_000));
      pass(site, 30);
      long untilMs = site.host.clock().wallMs();
      pass(site, 5);
      for (String topic : List.of("trimmed", "youngTrimmed")) {
        site.run(client -> client.admin().topics().trim(Map.of(new TopicPartition(topic, 0), 10L)));
      }
      site.set("switched", "cleanup.policy", "compact");
      site.set("reverted", "cleanup.policy", "compact");
      site.write("young", 1_000, 2_000);
      pass(site, 120);
      site.set("reverted", "cleanup.policy", "delete");
      pass(site, 1_200);
      site.replace(1);

      RestoreClusterResponse response = site.restore(untilMs);
      assertThat(response.isPartial()).isTrue();
      assertThat(response.notes())
          .filteredOn(note -> note.contains("trimmed or compacted away"))
          .allMatch(note -> note.endsWith("No earlier state of the backup has them"))
          .map(note -> note.substring("Topic '".length(), note.indexOf("' ")))
          .containsExactlyInAnyOrder("trimmed", "youngTrimmed", "switched", "reverted", "young");
      assertThat(site.read("untouched")).isEqualTo(StoreCluster.values(0, 10));
    }
  }

  /// Begins a period of ten minutes, of which only the first state will be kept.
  private static void beginPeriod(StoreCluster site) {
    site.pass(Duration.ofMillis(630_000 - site.host.clock().wallMs() % 600_000));
  }

  private static StoreCluster quietSite() {
    return new StoreCluster(
        1, "backup.interval.ms", "10000", "remote.log.manager.task.interval.ms", "10000");
  }

  @Test
  void anUndeletedTopicIsRestoredInsteadOfItsNamesake() {
    try (StoreCluster site = quietSite()) {
      beginPeriod(site);
      long untilMs = writeTen(site, Map.of());
      site.run(client -> client.admin().topics().delete("plain"));
      pass(site, 1);
      var original = site.ask(client -> client.admin().topics().listDeleted().getFirst());
      site.create("plain", 1, 1, Map.of());
      site.run(client -> client.admin().topics().delete("plain"));
      site.run(client -> client.admin().topics().undelete(original, "plain"));
      pass(site, 1_200);
      site.replace(1);

      site.restore(untilMs);
      assertThat(site.read("plain")).isEqualTo(StoreCluster.values(0, 10));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 9})
  void aTrimInsideAnExtentIsNamedUnlessItsRecordsHadExpired(long start) {
    try (StoreCluster site = quietSite()) {
      site.create("plain", 1, 1, Map.of("retention.ms", "604800000", "segment.ms", "6048000000"));
      site.awaitBackup();
      Instant old = Instant.ofEpochMilli(site.host.clock().wallMs()).minus(Duration.ofDays(8));
      site.run(
          client ->
              client.topic("plain").send(NewRecord.<String, String>of("a", "").withTime(old)));
      site.write("plain", 1, 10);
      assertThat(site.archive("plain").extents()).isEmpty();
      beginPeriod(site);
      pass(site, 30);
      long untilMs = site.host.clock().wallMs();
      pass(site, 5);
      site.run(client -> client.admin().topics().trim(Map.of(PLAIN, start)));
      pass(site, 1_200);
      site.replace(1);

      RestoreClusterResponse response = site.restore(untilMs);
      assertThat(response.isPartial()).isEqualTo(start > 1);
      assertThat(response.notes())
          .anyMatch(
              note -> note.contains(start > 1 ? "'plain' may lack" : "Old records of 'plain'"))
          .anyMatch(note -> note.contains("deleted for good before"));
    }
  }

  @Test
  void compactionDuringAnOutageOfTheStoreIsNamed() {
    try (StoreCluster site = quietSite()) {
      writeTen(site, COMPACTED);
      site.cluster.nodes().forEach(node -> site.store.faults().cutOff(node.host()));
      site.write("plain", 10, 20);
      pass(site, 3);
      long untilMs = site.host.clock().wallMs();
      for (int i = 1; i <= 15; i++) {
        pass(site, 60);
        site.write("plain", 20 * i, 20 * i + 20);
      }
      site.store.faults().heal();
      pass(site, 90);
      site.replace(1);

      assertGap(site.restore(untilMs), "trimmed or compacted away");
    }
  }

  @Test
  void aTimeBeforeAPurgeIsNotComplete() {
    try (StoreCluster site = new StoreCluster(1)) {
      long untilMs = writeTen(site, Map.of());
      site.run(client -> client.admin().topics().purge("plain"));
      pass(site, 30);
      site.replace(1);

      assertGap(site.restore(untilMs), "history begins at");
    }
  }

  @Test
  void anArchiveWhoseTopicsOrManifestsAreGoneIsStillAChoice() {
    try (StoreCluster site = new StoreCluster(1, "deleted.topic.retention.ms", "5000")) {
      writeTen(site, Map.of());
      site.replace(1);
      long untilMs = writeTen(site, Map.of());
      Uuid second = site.archiveId();
      site.run(client -> client.admin().topics().delete("plain"));
      pass(site, 30);
      site.replace(1);

      assertThatThrownBy(() -> site.restore(untilMs)).hasMessageContaining(second + " (0 topics");
      site.store.keys().stream()
          .filter(key -> key.startsWith("manifests/" + second))
          .forEach(site.store::remove);
      assertThatThrownBy(() -> site.restore(-1))
          .hasMessageContaining(second + " (its manifests are lost");
    }
  }

  @Test
  void aRepeatedRestoreNamesTheGapsOfTheFirst() {
    try (StoreCluster site = new StoreCluster(1)) {
      writeTen(site, Map.of());
      site.replace(1);
      String key = site.keysWith(StoreCluster.values(0, 1).getFirst()).getFirst();
      byte[] content = site.store.read(key);
      site.store.remove(key);
      site.restore(-1);
      site.store.write(key, content);

      assertGap(site.restore(-1), "was restored with gaps before");
    }
  }

  @Test
  void recordsStayOnDiskWhileTheBucketLooksEmptied() {
    try (StoreCluster site = new StoreCluster(1)) {
      writeTen(
          site,
          Map.of(
              "remote.storage.enable",
              "true",
              "local.retention.ms",
              "20000",
              "internal.segment.bytes",
              "1500"));
      site.store.keys().forEach(site.store::remove);
      pass(site, 60);
      site.store.write("archives/" + site.archiveId(), new byte[1]);

      site.awaitCold("plain");
      assertThat(site.read("plain")).isEqualTo(StoreCluster.values(0, 10));
    }
  }

  @Test
  void restoredRecordsStayWhenTheirBackupIsTurnedOff() {
    try (StoreCluster site = new StoreCluster(1)) {
      writeTen(site, COMPACTED);
      site.replace(1);
      assertThat(site.restore(-1).isPartial()).isFalse();
      var restored = site.read("plain");
      assertThat(restored).isNotEmpty();
      for (String isEnabled : List.of("false", "true")) {
        site.set("plain", "backup.enable", isEnabled);
        pass(site, 30);
        site.restart();
        pass(site, 30);
        assertThat(site.read("plain")).isEqualTo(restored);
      }
    }
  }
}
