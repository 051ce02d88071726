package io.millrace.tiering.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.millrace.broker.fixture.StoreCluster;
import io.millrace.client.Transactions;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.RestoreClusterResponse;
import io.millrace.protocol.message.RestoreClusterResponse.RestoredOffset;
import io.millrace.simulator.StoreFaults;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A restore brings back what is intact, and names the rest.
final class RestoreLossesTest {
  private static final TopicPartition PLAIN = new TopicPartition("plain", 0);

  /// Writes three objects, and returns the key of the second.
  private static String writeThree(StoreCluster site, String topic) {
    for (int i = 0; i < 30; i += 10) {
      int first = i;
      site.run(
          client ->
              StoreCluster.values(first, first + 10)
                  .forEach(value -> client.topic(topic).send(value, value)));
      site.awaitBackup();
    }
    return site.keysWith(StoreCluster.values(19, 20).getFirst()).getFirst();
  }

  private static List<String> withoutSecond() {
    return Stream.concat(StoreCluster.values(0, 10).stream(), StoreCluster.values(20, 30).stream())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete", "compact"})
  @Tag("slow")
  void theRecordsAroundALostObjectAreRestoredAndBackedUpAgain(String policy) {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("plain", 1, 1, Map.of("cleanup.policy", policy));
      String key = writeThree(site, "plain");
      site.replace(1);
      site.store.remove(key);

      RestoreClusterResponse response = site.restore(-1);

      assertThat(response.isPartial() && response.hasLosses()).isTrue();
      assertThat(response.notes())
          .singleElement()
          .asString()
          .contains("PROBLEM: plain-0, offsets 10 to 19", key);
      assertThat(site.read("plain")).isEqualTo(withoutSecond());
      site.await(() -> site.status().borrowedBytes() == 0);
      site.awaitBackup();
      assertThat(site.status().problems()).isEmpty();
      Uuid second = site.archiveId();
      site.replace(1);
      site.restore(second, -1);
      assertThat(site.read("plain")).isEqualTo(withoutSecond());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete", "compact"})
  void damageThatOnlyAReadFindsIsNamedAndCanBeSkipped(String policy) {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("plain", 1, 1, Map.of("cleanup.policy", policy));
      String key = writeThree(site, "plain");
      site.replace(1);
      site.store.flipByte(key, 100);

      site.restore(-1);
      site.await(() -> site.status().lostExtents() > 0);

      assertThat(site.status().problems())
          .anyMatch(
              each -> each.contains("offsets 10 to 19 of plain-0") && each.contains("skip-lost"));
      assertThat(site.skipLost())
          .singleElement()
          .asString()
          .contains("plain-0, offsets 10 to 19", "damaged");
      assertThat(site.read("plain")).isEqualTo(withoutSecond());
      site.await(() -> site.status().problems().isEmpty());
    }
  }

  @Test
  void aFailingUploadDoesNotHideALostObject() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("plain", 1, 1, Map.of());
      String key = writeThree(site, "plain");
      site.replace(1);
      site.store.flipByte(key, 100);
      site.restore(-1);
      site.await(() -> site.status().lostExtents() > 0);

      site.store.faults().cutOff(site.cluster.node(1).host());
      site.write("plain", 30, 31);
      site.pass(Duration.ofMinutes(3));

      assertThat(site.status().problems())
          .anyMatch(each -> each.contains("; the store has lost offsets 10 to 19"));
    }
  }

  @Test
  void aCorruptDownloadIsNotCopiedIntoTheNewArchive() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("plain", 1, 1, Map.of());
      writeThree(site, "plain");
      site.replace(1);
      site.restore(-1);
      assertThat(site.status().borrowedBytes()).isPositive();
      site.store.faults().set(StoreFaults.Fault.CORRUPT_RESPONSE, 0.6);
      site.pass(Duration.ofSeconds(20));
      site.store.faults().heal();
      // A copy that has failed is tried again after a pause.
      site.pass(Duration.ofMinutes(10));
      site.await(() -> site.status().borrowedBytes() == 0);
      assertThat(site.read("plain")).isEqualTo(StoreCluster.values(0, 30));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDamagedExtentDoesNotKeepAPurgedTopicInTheStore(boolean isTemporary) {
    try (StoreCluster site = new StoreCluster(1)) {
      List<String> topics = List.of("old", "secret");
      topics.forEach(topic -> site.create(topic, 1, 1, Map.of()));
      site.awaitBackup();
      site.run(
          client -> topics.forEach(topic -> client.topic(topic).send("key", topic + " value")));
      site.awaitBackup();
      String key = site.keysWith("old value").getFirst();
      assertThat(site.keysWith("secret value")).containsExactly(key);
      site.run(client -> client.admin().topics().delete("old"));
      int position =
          new String(site.store.read(key), StandardCharsets.ISO_8859_1).indexOf("old value");
      site.store.flipByte(key, position);
      site.run(client -> client.admin().topics().purge("secret"));
      site.pass(Duration.ofMinutes(8));
      if (isTemporary) {
        site.store.flipByte(key, position);
      }
      site.await(() -> site.keysWith("secret value").isEmpty());
      assertThat(site.keysWith("old value")).hasSize(isTemporary ? 1 : 0);
    }
  }

  @Test
  void aDamagedColdExtentOfALiveTopicDoesNotKeepAPurgedOneInTheStore() {
    try (StoreCluster site = new StoreCluster(1)) {
      List<String> topics = List.of("live", "secret");
      topics.forEach(topic -> site.create(topic, 1, 1, StoreCluster.TIERED));
      site.awaitBackup();
      site.run(
          client -> topics.forEach(topic -> client.topic(topic).send("key", topic + " value")));
      site.awaitCold("live");
      String key = site.keysWith("live value").getFirst();
      assertThat(site.keysWith("secret value")).containsExactly(key);
      site.store.flipByte(
          key, new String(site.store.read(key), StandardCharsets.ISO_8859_1).indexOf("live value"));

      site.run(client -> client.admin().topics().purge("secret"));
      site.pass(Duration.ofMinutes(22));

      assertThat(site.keysWith("secret value")).isEmpty();
    }
  }

  @Test
  void aLostAbortMarkerDoesNotCommitItsTransaction() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("plain", 1, 1, Map.of());
      site.run(
          client -> {
            try (Transactions transactions = client.transactions("t")) {
              assertThatThrownBy(
                      () ->
                          transactions.run(
                              transaction -> {
                                transaction.send(client.topic("plain"), "key", "aborted").join();
                                site.host.clock().sleep(Duration.ofSeconds(3));
                                client.topic("plain").send("key", "beside the marker");
                                throw new IOException("on purpose");
                              }))
                  .isNotNull();
            }
          });
      site.awaitBackup();
      site.write("plain", 0, 1);
      site.awaitBackup();
      site.replace(1);
      site.keysWith("beside the marker").forEach(site.store::remove);

      assertThat(site.restore(-1).notes())
          .anyMatch(note -> note.contains("(and transactions from offset 0)"));
      assertThat(site.read("plain")).isEqualTo(StoreCluster.values(0, 1));
    }
  }

  @Test
  void lostOffsetsOfGroupsCostOnlyThose() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("plain", 1, 1, Map.of());
      site.write("plain", 0, 5);
      for (String group : List.of("unlucky", "lucky")) {
        site.awaitBackup();
        site.run(client -> client.admin().groups().seek(group, Map.of(PLAIN, 3L)));
      }
      site.awaitBackup();
      site.replace(1);
      site.keysWith("unlucky").forEach(site.store::remove);

      RestoreClusterResponse response = site.restore(-1);

      assertThat(response.notes())
          .singleElement()
          .asString()
          .contains("__consumer_offsets", "Some groups may have earlier offsets");
      assertThat(response.offsets()).extracting(RestoredOffset::groupId).containsExactly("lucky");
      assertThat(site.read("plain")).hasSize(5);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"86400000", "0"})
  void aTopicThatWasDeletedBeforeItsUploadIsNamed(String trashMs) {
    try (StoreCluster site = new StoreCluster(1, "deleted.topic.retention.ms", trashMs)) {
      site.create("plain", 1, 1, Map.of());
      site.write("plain", 0, 5);
      site.awaitBackup();
      site.write("plain", 5, 10);
      long untilMs = site.host.clock().wallMs();
      site.pass(Duration.ofMillis(10));
      site.run(client -> client.admin().topics().delete("plain"));
      site.awaitBackup();
      site.replace(1);

      RestoreClusterResponse response = site.restore(untilMs);

      assertThat(response.isPartial()).isTrue();
      assertThat(response.hasLosses()).isFalse();
      assertThat(response.notes()).singleElement().asString().contains("Topic 'plain'", "deleted");
    }
  }

  @Test
  void offsetsFollowATopicThatWasUndeletedAfterTheWantedTime() {
    try (StoreCluster site = new StoreCluster(1, "backup.history.ms", "1000")) {
      site.create("plain", 1, 1, Map.of());
      site.write("plain", 0, 5);
      site.run(client -> client.admin().groups().seek("early", Map.of(PLAIN, 3L)));
      site.run(client -> client.admin().topics().delete("plain"));
      site.awaitBackup();
      long untilMs = site.host.clock().wallMs();
      site.pass(Duration.ofMillis(10));
      site.run(client -> client.admin().topics().undelete("plain", "renamed"));
      site.pass(Duration.ofSeconds(30));
      site.replace(1);

      assertThat(site.restore(untilMs).offsets())
          .extracting(RestoredOffset::topic, RestoredOffset::offset)
          .containsExactly(tuple("renamed", 3L));
    }
  }

  @Test
  void aGroupThatBeganAfterTheWantedTimeHasNoOffsets() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("plain", 1, 1, Map.of());
      site.write("plain", 0, 5);
      site.run(client -> client.admin().groups().seek("early", Map.of(PLAIN, 1L)));
      site.awaitBackup();
      long untilMs = site.host.clock().wallMs();
      site.pass(Duration.ofMillis(10));
      List.of("early", "late")
          .forEach(
              group -> site.run(client -> client.admin().groups().seek(group, Map.of(PLAIN, 5L))));
      site.awaitBackup();
      site.replace(1);

      assertThat(site.restore(untilMs).offsets())
          .extracting(RestoredOffset::groupId, RestoredOffset::offset)
          .containsExactly(tuple("early", 1L));
    }
  }

  @Test
  void theStatusCountsTheTopicsThatAreNotBackedUp() {
    try (StoreCluster site = new StoreCluster(1)) {
      site.create("plain", 1, 1, Map.of("backup.enable", "false"));
      site.write("plain", 0, 5);
      site.awaitBackup();
      assertThat(site.status().partialTopics()).isEqualTo(1);

      site.set("plain", "backup.enable", "true");
      site.awaitBackup();

      assertThat(site.status().partialTopics()).isZero();
      site.replace(1);
      assertThat(site.restore(-1).isPartial()).isFalse();
    }
  }
}
