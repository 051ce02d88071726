package io.millrace.tiering.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.StoreCluster;
import io.millrace.client.Client;
import io.millrace.client.Transactions;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.Tasks;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.simulator.StoreFaults.Fault;
import io.millrace.tiering.restore.Backup;
import io.millrace.tiering.restore.RestorePlan;
import io.millrace.tiering.restore.Verification;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A simulated cluster is lost with all its disks, and restored.
@Tag("slow")
final class BackupTest {
  private static final TopicPartition PLAIN = new TopicPartition("plain", 0);

  @Test
  void aWholeClusterComesBack() {
    try (StoreCluster site = new StoreCluster(3)) {
      site.create("plain", 2, 3, Map.of("retention.ms", "999999999"));
      site.create("cold", 1, 3, StoreCluster.TIERED);
      site.create("compacted", 1, 3, Map.of("cleanup.policy", "compact"));
      List.of("plain", "cold", "compacted").forEach(topic -> site.write(topic, 0, 30));
      site.run(
          client -> {
            client.admin().groups().seek("readers", Map.of(PLAIN, 12L));
            client.admin().groups().seek("ahead", Map.of(PLAIN, 99L));
          });
      site.awaitBackup();
      ClusterImage before = site.cluster.image();
      site.store.faults().set(Fault.DOWN);
      site.write("plain", 30, 35);

      site.replace(3);
      site.store.faults().heal();
      assertThat(site.restore(-1).topics()).isEqualTo(3);

      for (String topic : List.of("plain", "cold", "compacted")) {
        assertThat(site.read(topic)).isEqualTo(StoreCluster.values(0, 30));
        site.write(topic, 100, 101);
        assertThat(site.records(topic).getLast().offset()).isEqualTo(1_000_000_030);
        assertThat(site.cluster.image().config(ConfigResource.topic(topic)))
            .isEqualTo(before.config(ConfigResource.topic(topic)));
      }
      site.run(
          client -> {
            assertThat(client.admin().groups().offsets("readers")).isEqualTo(Map.of(PLAIN, 12L));
            assertThat(client.admin().groups().offsets("ahead")).isEqualTo(Map.of(PLAIN, 30L));
          });
      assertThat(site.log(site.leader("plain"), "plain").activeProducers())
          .allMatch(each -> each.producerId() > before.producerIds().next());
      site.await(site.cluster::isWhole);
    }
  }

  @Test
  void aRestoredClusterStopsNeedingItsSourceAndCanBeRestoredItself() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("plain", 1, 1, Map.of());
      site.create("compacted", 1, 1, Map.of("cleanup.policy", "compact"));
      List.of("plain", "compacted").forEach(topic -> site.write(topic, 0, 20));
      site.awaitBackup();
      site.replace(1);
      String source = site.restore(-1).archiveId().toString();
      List.of("plain", "compacted").forEach(topic -> site.write(topic, 20, 25));
      site.await(() -> site.status().borrowedBytes() == 0);
      site.awaitBackup();
      site.store.keys().stream()
          .filter(key -> key.startsWith("data/" + source))
          .forEach(site.store::remove);

      site.replace(1);
      site.restore(-1);

      assertThat(site.read("plain")).isEqualTo(StoreCluster.values(0, 25));
      assertThat(site.read("compacted")).isEqualTo(StoreCluster.values(0, 25));
    }
  }

  @Test
  void aRestoreToATimeBringsBackWhatWasDeletedSince() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("plain", 1, 1, Map.of());
      site.create("other", 1, 1, Map.of());
      site.write("plain", 0, 10);
      site.run(client -> client.admin().groups().seek("readers", Map.of(PLAIN, 4L)));
      long untilMs = site.host.clock().wallMs();
      site.pass(Duration.ofMillis(5));
      site.write("plain", 10, 20);
      site.run(client -> client.admin().groups().seek("readers", Map.of(PLAIN, 8L)));
      site.awaitBackup();
      site.run(client -> client.admin().topics().trim(Map.of(PLAIN, 20L)));
      site.pass(Duration.ofSeconds(30));

      site.replace(1);
      site.restore(untilMs, "plain");

      assertThat(site.read("plain")).isEqualTo(StoreCluster.values(0, 10));
      assertThat(site.cluster.image().topic("other")).isEmpty();
      site.run(
          client ->
              assertThat(client.admin().groups().offsets("readers")).isEqualTo(Map.of(PLAIN, 4L)));
      site.write("plain", 50, 51);
      assertThat(site.records("plain").getLast().offset()).isEqualTo(1_000_000_020);
    }
  }

  /// Otherwise a restore would bring back values without the records that have replaced them.
  @Test
  void aTrimThatOvertakesAnUploadLeavesNoHole() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("plain", 1, 1, Map.of());
      site.write("plain", 0, 10);
      site.awaitBackup();
      site.store.faults().set(Fault.DOWN);
      site.write("plain", 10, 20);
      site.pass(Duration.ofSeconds(5));
      // The next round checks the store between its look at the log's start and its upload.
      site.store.setLatency(Duration.ofSeconds(10));
      site.store.faults().heal();
      site.pass(Duration.ofSeconds(3));

      site.run(client -> client.admin().topics().trim(Map.of(PLAIN, 15L)));
      assertThat(site.archive("plain").start()).isZero();
      site.simulation.runUntil(() -> site.archive("plain").end() == 20, Duration.ofMinutes(5));

      assertThat(site.archive("plain").start()).isEqualTo(15);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void transactionsAreWholeOrAbsent(boolean hasTime) {
    try (StoreCluster site = new StoreCluster(3)) {
      site.create("a", 3, 3, Map.of());
      site.create("b", 1, 3, Map.of("cleanup.policy", "compact"));
      AtomicBoolean isOver = new AtomicBoolean();
      List<Tasks.Task> writers = new ArrayList<>();
      for (String id : List.of("t1", "t2", "t3")) {
        writers.add(site.host.tasks().start(id, () -> transact(site, id, isOver)));
      }
      site.pass(Duration.ofSeconds(5));
      long untilMs = site.host.clock().wallMs() - 1_234;
      site.awaitBackup();
      // One broker's partitions fall behind the others' in the store.
      site.store.faults().cutOff(site.cluster.node(3).host());
      site.pass(Duration.ofSeconds(3));
      isOver.set(true);
      site.await(() -> writers.stream().allMatch(Tasks.Task::isDone));

      site.replace(3);
      site.store.faults().heal();
      site.restore(hasTime ? untilMs : -1);

      List<StoredRecord<String, String>> all = new ArrayList<>(site.records("a"));
      all.addAll(site.records("b"));
      Map<String, Long> counts =
          all.stream()
              .collect(
                  Collectors.groupingBy(each -> String.valueOf(each.key()), Collectors.counting()));
      assertThat(counts)
          .hasSizeGreaterThan(10)
          .allSatisfy((key, count) -> assertThat(count).as(key).isEqualTo(4));
    }
  }

  @Test
  void aCommitThatADeletedTopicHasMissedIsRestoredWhole() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("a", 1, 1, Map.of());
      site.create("b", 1, 1, Map.of());
      site.awaitBackup();
      site.store.faults().set(Fault.DOWN);
      site.run(
          client -> {
            try (Transactions transactions = client.transactions("writer")) {
              transactions.run(
                  each -> {
                    each.send(client.topic("a"), "key", "v").join();
                    each.send(client.topic("b"), "key", "v").join();
                    client.admin().topics().delete("a");
                  });
            }
          });
      site.pass(Duration.ofSeconds(2));
      long untilMs = site.host.clock().wallMs();
      site.pass(Duration.ofSeconds(1));
      site.run(client -> client.admin().topics().undelete("a"));
      site.store.faults().heal();
      site.awaitBackup();

      site.replace(1);
      site.restore(untilMs);

      assertThat(site.read("a")).containsExactly("v");
      assertThat(site.read("b")).containsExactly("v");
    }
  }

  @Test
  void aRenamedTopicIsRestoredWithTheIdThatItsClientsKnow() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("a", 1, 1, Map.of());
      site.run(client -> client.topic("a").send("key", "v"));
      var first = site.ask(client -> client.describe("a").id());
      site.run(client -> client.admin().topics().delete("a"));
      site.run(client -> client.admin().topics().undelete("a", "b"));
      var renamed = site.ask(client -> client.describe("b").id());
      site.awaitBackup();

      site.replace(1);
      site.restore(-1);

      var restored = site.ask(client -> client.describe("b").id());
      assertThat(restored).isEqualTo(renamed).isNotEqualTo(first);
      assertThat(site.read("b")).containsExactly("v");

      site.run(client -> client.admin().topics().purge("b"));
      site.restore(-1);
      var topics = site.cluster.image().topics();
      var again = site.ask(client -> client.describe("b").id());
      assertThat(again).isNotIn(first, renamed);
      assertThat(topics.renamedEpoch(again)).as("by which leaders tell retries").isPositive();
    }
  }

  private static void transact(StoreCluster site, String id, AtomicBoolean isOver) {
    try (Client client = site.connect(true);
        Transactions transactions = client.transactions(id)) {
      for (int i = 0; !isOver.get(); i++) {
        NewRecord<String, String> record = NewRecord.of(id + "-" + i, "v");
        transactions.run(
            each -> {
              for (int partition = 0; partition < 3; partition++) {
                var _ = each.send(client.topic("a"), record.withPartition(partition));
                site.host.clock().sleep(Duration.ofMillis(site.host.entropy().nextInt(100)));
              }
              var _ = each.send(client.topic("b"), record);
            });
      }
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void oldValuesOfACompactedTopicLeaveTheBackup() {
    try (StoreCluster site =
        new StoreCluster(1, "backup.history.ms", "0", "log.cleaner.backoff.ms", "5000")) {
      site.create(
          "compacted",
          1,
          1,
          Map.of(
              "cleanup.policy",
              "compact",
              "segment.ms",
              "20000",
              "max.compaction.lag.ms",
              "20000"));
      site.write("compacted", 0, 400);
      site.awaitBackup();
      assertThat(site.storeHas(StoreCluster.values(77, 78).getFirst())).isTrue();
      site.await(() -> !site.storeHas(StoreCluster.values(77, 78).getFirst()));

      site.replace(1);
      site.restore(-1);

      assertThat(site.records("compacted")).extracting(StoredRecord::offset).containsExactly(399L);
    }
  }

  @Test
  void aClusterWithOtherTopicsIsRefusedAndARepeatedRestoreChangesNothing() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("plain", 1, 1, Map.of());
      site.write("plain", 0, 5);
      site.run(client -> client.admin().groups().seek("readers", Map.of(PLAIN, 1L)));
      site.awaitBackup();
      site.replace(1);
      site.create("mine", 1, 1, Map.of());

      assertThatThrownBy(() -> site.restore(-1)).hasStackTraceContaining("it has topic 'mine'");
      assertThatThrownBy(() -> site.restore(-1, "typo")).hasStackTraceContaining("no topic 'typo'");
      site.restore(-1, "plain");
      site.write("plain", 5, 6);
      site.run(client -> client.admin().groups().seek("readers", Map.of(PLAIN, 3L)));

      assertThat(site.restore(-1, "plain").notes())
          .anyMatch(each -> each.contains("are there already"));
      assertThat(site.read("plain")).isEqualTo(StoreCluster.values(0, 6));
      site.run(
          client ->
              assertThat(client.admin().groups().offsets("readers")).isEqualTo(Map.of(PLAIN, 3L)));
    }
  }

  @Test
  void verificationFindsMissingAndDamagedObjects() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("plain", 1, 1, Map.of());
      site.write("plain", 0, 5);
      site.awaitBackup();
      site.cluster.node(1).crash();
      String key = site.dataKeys().getFirst();
      assertThat(verify(site, true)).isEmpty();

      site.store.flipByte(key, 100);
      assertThat(verify(site, false)).isEmpty();
      assertThat(verify(site, true)).singleElement().asString().contains("plain-0", key, "damaged");
      site.store.remove(key);
      assertThat(verify(site, false))
          .singleElement()
          .asString()
          .contains("plain-0", key, "missing");
    }
  }

  @Test
  void aDamagedManifestIsPassedOver() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("plain", 1, 1, Map.of());
      site.write("plain", 0, 5);
      site.awaitBackup();
      site.awaitBackup();
      site.store.flipByte(
          site.store.keys().stream()
              .filter(key -> key.matches("manifests/.*/\\d.*"))
              .toList()
              .getLast(),
          50);
      site.replace(1);

      assertThat(site.restore(-1).notes())
          .anyMatch(each -> each.contains("Another state of the backup is used"));
      assertThat(site.read("plain")).hasSize(5);
    }
  }

  private static List<String> verify(StoreCluster site, boolean readsAll) {
    List<String> problems = new ArrayList<>();
    site.simulation.run(
        site.host,
        "verify",
        () -> {
          try (Backup backup =
              Backup.open(
                  site.host,
                  new Backup.Choice(StoreCluster.ADDRESS, Uuid.ZERO, Set.of(), -1),
                  Uuid.ZERO)) {
            Verification.run(backup, RestorePlan.of(backup, backup.oldDefaults()), readsAll);
            problems.addAll(backup.findings().lines());
          }
        });
    return problems;
  }

  @Test
  void aDeletedTieredTopicReturnsWithItsColdRecords() {
    try (StoreCluster site = new StoreCluster(3, "backup.history.ms", "0")) {
      site.create("cold", 1, 3, StoreCluster.TIERED);
      site.write("cold", 0, 30);
      site.awaitCold("cold");
      site.run(client -> client.admin().topics().delete("cold"));
      site.pass(Duration.ofMinutes(2));

      site.run(client -> client.admin().topics().undelete("cold"));

      assertThat(site.read("cold")).isEqualTo(StoreCluster.values(0, 30));
    }
  }

  @Test
  void aPurgedTopicLeavesTheStoreAtOnceAndItsNeighboursStay() {
    try (StoreCluster site = new StoreCluster(1)) {
      List<String> topics = List.of("secret", "plain", "deleted");
      topics.forEach(topic -> site.create(topic, 1, 1, Map.of()));
      site.awaitBackup();
      site.run(
          client -> topics.forEach(topic -> client.topic(topic).send("key", "value of " + topic)));
      site.awaitBackup();
      assertThat(site.dataKeys()).hasSize(1);
      long untilMs = site.host.clock().wallMs();
      site.run(client -> client.admin().topics().delete("deleted"));

      site.run(client -> client.admin().topics().purge("secret"));
      site.pass(Duration.ofSeconds(10));

      assertThat(site.storeHas("value of secret")).isFalse();
      site.replace(1);
      site.restore(untilMs - 1);
      assertThat(site.read("plain")).containsExactly("value of plain");
      assertThat(site.read("deleted")).containsExactly("value of deleted");
    }
  }
}
