package io.millrace.undelete;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.broker.fixture.ClientWire;
import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.broker.fixture.SimulatedCluster.Node;
import io.millrace.client.Client;
import io.millrace.client.Transactions;
import io.millrace.client.admin.DeletedTopic;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.admin.Topics;
import io.millrace.client.record.NewRecord;
import io.millrace.host.Tasks;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.simulator.SimulatedDisk;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.segment.Deletions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Deleted topics come back whole or not at all, whatever happens to the brokers meanwhile.
@Tag("slow")
final class UndeleteTest {
  private static final Path DATA = Path.of("/data");
  private static final TopicPartition A = new TopicPartition("a", 0);
  private static final TopicPartition B = new TopicPartition("b", 0);

  @FunctionalInterface
  private interface Program {
    void run(Client client, Topics topics) throws IOException, InterruptedException;
  }

  private static void run(ClusterFixture scenario, Program program, ClientWire.Tap... taps) {
    scenario.run(
        () -> {
          try (Client client =
              scenario.connect(scenario.settings().committedOnly(true).createTopics(false), taps)) {
            program.run(client, client.admin().topics());
          }
        });
  }

  private static void fill(Client client, String topic, int replicas, String... values) {
    client.admin().topics().create(NewTopic.of(topic).withPartitions(1).withReplicas(replicas));
    List.of(values).forEach(value -> client.topic(topic).send("key", value));
  }

  private static List<String> read(Client client, String topic) {
    List<String> values = new ArrayList<>();
    try (var records = client.topic(topic).read().untilEnd()) {
      records.forEach(record -> values.add(record.value()));
    }
    return values;
  }

  /// The directories of a node that have this suffix.
  private static List<Path> directories(Node node, String suffix) throws IOException {
    return node.host().disk().list(DATA).stream()
        .filter(name -> name.endsWith(suffix))
        .map(DATA::resolve)
        .toList();
  }

  private static void restart(ClusterFixture scenario, List<Node> nodes) {
    nodes.forEach(Node::restart);
    scenario.simulation.runUntil(scenario.cluster::isWhole, ClusterFixture.LIMIT);
  }

  private static void loseAllPower(ClusterFixture scenario) {
    scenario.cluster.nodes().forEach(Node::crash);
    restart(scenario, scenario.cluster.nodes());
  }

  private static void stop(ClusterFixture scenario, Node node) {
    node.kill();
    scenario.simulation.runUntil(
        () -> !scenario.cluster.image().broker(node.id()).orElseThrow().isActive(),
        ClusterFixture.LIMIT);
  }

  @Test
  void compactionWaitsForRetriesAfterARename() {
    try (ClusterFixture scenario = new ClusterFixture(1)) {
      run(
          scenario,
          (client, topics) -> {
            topics.create(
                NewTopic.of("a")
                    .withPartitions(1)
                    .with("cleanup.policy", "compact")
                    .with("min.cleanable.dirty.ratio", "0.01")
                    .with("segment.ms", "1000"));
            client.topic("a").send("key", "old");
            topics.delete("a");
            topics.undelete("a", "b");
            for (String key : List.of("key", "other")) {
              scenario.sleep(Duration.ofSeconds(2));
              client.topic("b").send(key, "new");
            }
          });
      scenario.pass(Duration.ofMinutes(9));
      run(scenario, (client, _) -> assertThat(read(client, "b")).contains("old"));
      scenario.pass(Duration.ofMinutes(3));
      run(scenario, (client, _) -> assertThat(read(client, "b")).containsExactly("new", "new"));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void recordsSettingsAndOffsetsSurvivePowerFailures(int replicas) {
    try (ClusterFixture scenario = new ClusterFixture(3)) {
      run(
          scenario,
          (client, topics) -> {
            fill(client, "a", replicas, "trimmed", "1", "2");
            client
                .admin()
                .settings()
                .change(SettingsOf.TOPIC, "a", Map.of("retention.ms", Optional.of("7200000")));
            topics.trim(Map.of(A, 1L));
            client.admin().groups().seek("readers", Map.of(A, 2L));
            topics.delete("a");
            scenario.await(
                "no offsets", () -> client.admin().groups().offsets("readers").isEmpty());
          });
      loseAllPower(scenario);
      run(
          scenario,
          (client, topics) -> {
            assertThat(client.admin().groups().offsets("readers")).isEmpty();
            // A cluster without topics is whole before its brokers are back.
            scenario.await(
                "the undelete", () -> catchThrowable(() -> topics.undelete("a")) == null);
            scenario.await(
                "the offsets",
                () -> client.admin().groups().offsets("readers").equals(Map.of(A, 2L)));
          });
      loseAllPower(scenario);
      run(
          scenario,
          (client, topics) -> {
            client.topic("a").send("key", "3");
            assertThat(read(client, "a")).containsExactly("1", "2", "3");
            assertThat(client.admin().groups().offsets("readers")).isEqualTo(Map.of(A, 2L));
            assertThat(scenario.cluster.image().config(ConfigResource.topic("a")))
                .containsEntry("retention.ms", "7200000");
            assertThat(topics.listDeleted()).isEmpty();
          });
    }
  }

  @Test
  void topicsOfOneNameKeepTheirOwnRecordsAndOffsets() {
    try (ClusterFixture scenario = new ClusterFixture(3)) {
      run(
          scenario,
          (client, topics) -> {
            fill(client, "a", 3, "old", "older");
            client.admin().groups().seek("readers", Map.of(A, 2L));
            topics.delete("a");
            fill(client, "a", 3, "new");
            assertThat(client.admin().groups().offsets("readers")).isEmpty();
            client.admin().groups().seek("readers", Map.of(A, 1L));
            assertThatThrownBy(() -> topics.undelete("a"))
                .hasMessageContaining("Another topic 'a' exists");
            topics.delete("a");
            assertThatThrownBy(() -> topics.undelete("a")).hasMessageContaining("several");

            List<DeletedTopic> both = topics.listDeleted();
            topics.undelete(both.getFirst(), "a");
            topics.undelete(both.getLast(), "b");
            client.topic("a").send("key", "again");
            assertThat(read(client, "a")).containsExactly("old", "older", "again");
            assertThat(read(client, "b")).containsExactly("new");
            scenario.await("the metadata", scenario.cluster::isSettled);
            assertThat(client.admin().groups().offsets("readers")).isEqualTo(Map.of(A, 2L, B, 1L));
          });
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"purge", "purge all", "undelete"})
  void aBrokerWithStaleMetadataDoesNotHideADeletedTopic(String action) {
    try (ClusterFixture scenario = new ClusterFixture(3)) {
      scenario.cluster.quorum().calmDown();
      run(scenario, (client, _) -> fill(client, "a", 3, "1"));
      scenario.await(scenario.cluster::isSettled);
      int stale = scenario.cluster.quorum().leaderId() % 3 + 1;
      scenario.cluster.quorum().delay(stale);
      Node other = scenario.cluster.node(scenario.cluster.quorum().leaderId());
      run(scenario, (_, topics) -> topics.delete("a"), only(other, ApiKey.DELETE_TOPICS));
      scenario
          .host
          .tasks()
          .start(
              "catch-up",
              () -> {
                scenario.sleep(Duration.ofSeconds(4));
                scenario.cluster.quorum().delay(Quorum.NOBODY);
              });
      run(
          scenario,
          (_, topics) -> {
            switch (action) {
              case "purge" -> topics.purge("a");
              case "undelete" -> topics.undelete("a");
              default -> topics.listLatestDeleted().forEach(topics::purge);
            }
          },
          only(scenario.cluster.node(stale), ApiKey.LIST_DELETED_TOPICS));
      assertThat(scenario.cluster.image().topics().trash().topics()).isEmpty();
      assertThat(scenario.cluster.image().topic("a").isPresent())
          .isEqualTo(action.equals("undelete"));
    }
  }

  /// Lets requests of an API reach one node only.
  private static ClientWire.Tap only(Node node, ApiKey api) {
    return exchange -> {
      if (exchange.api() == api && !exchange.node().equals(node.address())) {
        exchange.lose();
      }
    };
  }

  /// The broker is down during the delete, during the undelete, or both.
  @ParameterizedTest
  @CsvSource({"true, false", "false, true", "true, true"})
  void aBrokerThatWasDownCatchesUp(boolean missesDelete, boolean missesUndelete) {
    try (ClusterFixture scenario = new ClusterFixture(3)) {
      Node node = scenario.cluster.node(3);
      run(scenario, (client, _) -> fill(client, "a", 3, "1", "2"));
      if (missesDelete) {
        stop(scenario, node);
      }
      run(
          scenario,
          (client, topics) -> {
            topics.delete("a");
            fill(client, "a", 2, "other");
          });
      if (!missesUndelete) {
        restart(scenario, List.of(node));
      } else if (!missesDelete) {
        stop(scenario, node);
      }
      run(
          scenario,
          (client, topics) -> {
            topics.undelete("a", "b");
            client.topic("b").send("key", "3");
          });
      restart(scenario, missesUndelete ? List.of(node) : List.of());
      run(
          scenario,
          (client, topics) -> {
            topics.lead(B, node.id());
            assertThat(read(client, "b")).containsExactly("1", "2", "3");
            assertThat(read(client, "a")).containsExactly("other");
            assertThat(directories(node, "-stray")).isEmpty();
            assertThat(directories(node, "-trash")).isEmpty();
          });
    }
  }

  /// The power of one or all brokers fails at random moments of a delete and an undelete.
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void nothingIsLostInACrash(int replicas) {
    SplittableRandom random = new SplittableRandom(replicas);
    try (ClusterFixture scenario = new ClusterFixture(3)) {
      run(scenario, (client, _) -> fill(client, "a", replicas));
      List<String> written = new ArrayList<>();
      String current = "a";
      for (int round = 0; round < 15 * Integer.getInteger("millrace.rounds", 1); round++) {
        String from = current;
        String to = random.nextBoolean() ? "a" : "b";
        written.add("record " + round);
        run(
            scenario,
            (client, _) -> {
              client.topic(from).send("key", written.getLast());
              client
                  .admin()
                  .groups()
                  .seek("readers", Map.of(new TopicPartition(from, 0), (long) written.size()));
            });
        Tasks.Task operator =
            scenario.host.tasks().start("operator", () -> deleteAndUndelete(scenario, from, to));
        scenario.simulation.runFor(Duration.ofNanos(random.nextInt(60_000_000)));
        List<Node> victims =
            random.nextBoolean()
                ? scenario.cluster.nodes()
                : List.of(scenario.cluster.node(random.nextInt(1, 4)));
        victims.forEach(Node::crash);
        scenario.simulation.runFor(Duration.ofMillis(random.nextInt(4_000)));
        victims.forEach(Node::restart);
        scenario.simulation.runUntil(
            () -> operator.isDone() && scenario.cluster.isWhole(), ClusterFixture.LIMIT);
        run(
            scenario,
            (client, topics) -> {
              TopicPartition partition = new TopicPartition(to, 0);
              assertThat(read(client, to)).isEqualTo(written);
              // The coordinator may hear of the undelete a moment later.
              scenario.await(
                  "offsets",
                  () -> client.admin().groups().offsets("readers").containsKey(partition));
              assertThat(client.admin().groups().offsets("readers"))
                  .isEqualTo(Map.of(partition, (long) written.size()));
            });
        current = to;
      }
    }
  }

  private static void deleteAndUndelete(ClusterFixture scenario, String from, String to)
      throws InterruptedException {
    try (Client client = scenario.connect()) {
      Topics topics = client.admin().topics();
      Uuid id = scenario.cluster.image().topic(from).orElseThrow().id();
      var _ = catchThrowable(() -> topics.delete(from));
      scenario.await("the delete", () -> scenario.cluster.image().topic(id).isEmpty());
      DeletedTopic deleted = new DeletedTopic(from, id, 1, Instant.EPOCH, Instant.EPOCH);
      scenario.await(
          "the undelete", () -> catchThrowable(() -> topics.undelete(deleted, to)) == null);
    }
  }

  @Test
  void theOnlyCopyIsWaitedFor() {
    try (ClusterFixture scenario = new ClusterFixture(3)) {
      run(scenario, (client, _) -> fill(client, "a", 1, "1"));
      Node node =
          scenario.cluster.node(scenario.cluster.image().partition(A).orElseThrow().leader());
      stop(scenario, node);
      run(
          scenario,
          (_, topics) -> {
            topics.delete("a");
            assertThatThrownBy(() -> topics.undelete("a"))
                .hasMessageContaining("brokers [" + node.id() + "], which are not available");
          });
      restart(scenario, List.of(node));
      run(
          scenario,
          (client, topics) -> {
            topics.undelete("a");
            assertThat(read(client, "a")).containsExactly("1");
          });
    }
  }

  /// An operator has removed files by hand.
  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aCopyThatLacksFilesDoesNotCount(int damaged) {
    try (ClusterFixture scenario = new ClusterFixture(3)) {
      run(
          scenario,
          (client, topics) -> {
            fill(client, "a", 3, "1", "2");
            topics.lead(A, 1);
            topics.delete("a");
            scenario.sleep(Duration.ofSeconds(2));
            for (Node node : scenario.cluster.nodes().subList(0, damaged)) {
              Path copy = directories(node, "-trash").getFirst();
              if (node.id() == 1) {
                Deletions.remove(node.host().disk(), copy);
              } else {
                node.host().disk().delete(copy.resolve(LogNames.file(0, LogNames.LOG)));
              }
            }
            if (damaged == 3) {
              assertThatThrownBy(() -> topics.undelete("a"))
                  .hasMessageContaining("no complete copy");
              return;
            }
            topics.undelete("a");
            scenario.await("all replicas", scenario.cluster::isWhole);
            for (int leader = 1; leader <= 3; leader++) {
              topics.lead(A, leader);
              assertThat(read(client, "a")).containsExactly("1", "2");
            }
          });
    }
  }

  /// The transaction ends while the topic is deleted, or after it is back.
  @ParameterizedTest
  @CsvSource({
    "true, false, a, false", "false, false, a, true", "true, false, c, true",
    "true, true, a, false", "true, true, c, false", "false, true, c, true"
  })
  void anOpenTransactionEndsAsItDidElsewhere(
      boolean commits, boolean isBackFirst, String name, boolean isOldProtocol) {
    try (ClusterFixture scenario = new ClusterFixture(3)) {
      run(
          scenario,
          (client, topics) -> {
            fill(client, "a", 3, "before");
            fill(client, "b", 3, "before");
            try (Transactions transactions = client.transactions("writer");
                Client operator = scenario.connect()) {
              Transactions.Work work =
                  transaction -> {
                    transaction.send(client.topic("a"), "key", "open").join();
                    transaction.send(client.topic("b"), "key", "open").join();
                    operator.admin().topics().delete("a");
                    scenario.sleep(Duration.ofSeconds(1));
                    if (isBackFirst) {
                      operator.admin().topics().undelete("a", name);
                    }
                    if (!commits) {
                      throw new IOException("aborted");
                    }
                  };
              assertThat(catchThrowable(() -> transactions.run(work)) == null).isEqualTo(commits);
            }
            scenario.sleep(Duration.ofSeconds(1));
            if (!isBackFirst) {
              topics.undelete("a", name);
            }
          },
          isOldProtocol ? ProductClients.TRANSACTIONS_V1 : ProductClients.NEWEST);
      run(
          scenario,
          (client, _) -> {
            List<String> expected =
                commits ? List.of("before", "open", "after") : List.of("before", "after");
            for (String topic : List.of(name, "b")) {
              client.topic(topic).send("key", "after");
              scenario.await("the end in " + topic, () -> read(client, topic).contains("after"));
              assertThat(read(client, topic)).isEqualTo(expected);
            }
          });
    }
  }

  @ParameterizedTest
  @CsvSource({"false, false, 0", "true, false, 0", "true, true, 0", "true, false, 11"})
  void aCommitReachesATopicThatWasDeletedAfterTheClockWasSetBack(
      boolean hasSuccessor, boolean restarts, int openMinutes) {
    try (ClusterFixture scenario = new ClusterFixture(2)) {
      List<SimulatedCluster.Node> nodes = scenario.cluster.nodes();
      run(
          scenario,
          (client, topics) -> {
            fill(client, "a", 1, "before");
            try (Transactions transactions = client.transactions("writer", Duration.ofMinutes(15));
                Client operator = scenario.connect()) {
              Transactions.Work work =
                  transaction -> {
                    transaction.send(client.topic("a"), "key", "open").join();
                    nodes.forEach(node -> node.host().jumpWallClock(Duration.ofMinutes(-30)));
                    operator.admin().topics().delete("a");
                    if (hasSuccessor) {
                      fill(operator, "a", 1, "other");
                      nodes.forEach(node -> node.host().jumpWallClock(Duration.ofMinutes(30)));
                    }
                    if (restarts) {
                      nodes.forEach(SimulatedCluster.Node::kill);
                      nodes.forEach(SimulatedCluster.Node::restart);
                      scenario.await("the restart", scenario.cluster::isWhole);
                    }
                    scenario.sleep(Duration.ofMinutes(openMinutes));
                  };
              assertThat(catchThrowable(() -> transactions.run(work))).isNull();
            }
            scenario.sleep(Duration.ofSeconds(1));
            topics.undelete("a", "c");
            scenario.sleep(Duration.ofSeconds(1));
            assertThat(read(client, "c")).containsExactly("before", "open");
          });
    }
  }

  @Test
  void aClientWritesToTheTopicThatItCreatesAfterItHasMissedTheOldOne() {
    try (ClusterFixture scenario = new ClusterFixture(1)) {
      scenario.run(
          client -> {
            fill(client, "a", 1, "old");
            try (Client operator = scenario.connect()) {
              operator.admin().topics().delete("a");
            }
            var _ = client.topic("a").post("key", "late");
            scenario.sleep(Duration.ofMillis(500));
            fill(client, "a", 1, "new");
            assertThat(read(client, "a")).containsExactly("new");
          });
    }
  }

  @Test
  void theOldestTopicsGoFirstWhenADiskIsShortAndTheRestWhenTheirTimeIsOver() {
    int reserve = 400_000;
    try (ClusterFixture scenario =
        new ClusterFixture(
            3,
            "deleted.topic.retention.ms",
            "30000",
            "disk.reserve.bytes",
            "" + reserve,
            "log.journal.bytes",
            "0")) {
      run(
          scenario,
          (client, topics) -> {
            SplittableRandom random = new SplittableRandom(1);
            for (String name : List.of("a", "b")) {
              fill(
                  client,
                  name,
                  3,
                  random.ints(40_000).mapToObj(Integer::toHexString).collect(Collectors.joining()));
              topics.delete(name);
            }
            scenario.sleep(Duration.ofSeconds(2));
            SimulatedDisk disk = scenario.cluster.node(2).host().disk();
            disk.setCapacity(disk.usedBytes() + reserve * 5 / 4);
            scenario.sleep(Duration.ofSeconds(10));
            assertThat(topics.listDeleted()).extracting(DeletedTopic::name).containsExactly("b");
            for (Node node : scenario.cluster.nodes()) {
              assertThat(directories(node, "-trash")).hasSize(1);
            }
            scenario.sleep(Duration.ofSeconds(25));
            assertThat(topics.listDeleted()).isEmpty();
            for (Node node : scenario.cluster.nodes()) {
              assertThat(directories(node, "-trash")).isEmpty();
              assertThat(directories(node, "-delete")).isEmpty();
            }
          });
    }
  }

  /// @param hasExpired whether the metadata have forgotten the deletion when the leader begins
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void equalTimestampsUnderTheNewNameAreNoRetries(boolean hasExpired) {
    try (ClusterFixture scenario = new ClusterFixture(3)) {
      run(
          scenario,
          (client, topics) -> {
            Instant day = Instant.ofEpochMilli(scenario.cluster.node(1).host().clock().wallMs());
            NewRecord<String, String> record =
                NewRecord.<String, String>of("key", "v").withTime(day);
            fill(client, "a", 3);
            client.topic("a").send(record);
            client.topic("a").send(record);
            topics.delete("a");
            topics.undelete("a", "b");
            if (hasExpired) {
              scenario
                  .cluster
                  .nodes()
                  .forEach(each -> each.host().jumpWallClock(Duration.ofDays(3)));
              scenario.await(
                  "the expiry", () -> scenario.cluster.image().topics().trash().isEmpty());
              Node leader = scenario.leader("b");
              leader.kill();
              scenario.await(
                  "a new leader",
                  () -> !scenario.cluster.image().broker(leader.id()).orElseThrow().isActive());
            }
            client.topic("b").send(record);
            client.topic("b").send(record);
            assertThat(read(client, "b")).hasSize(4);
          });
    }
  }

  /// @param names those that the topic has in turn
  /// @param first the index of the name that gets the first record; the last name gets the second
  @ParameterizedTest
  @CsvSource({"aba, 0", "aba, 1", "abab, 0"})
  void equalTimestampsAreNoRetriesAfterSeveralRenames(String names, int first) {
    try (ClusterFixture scenario = new ClusterFixture(3)) {
      run(
          scenario,
          (client, topics) -> {
            Instant day = Instant.ofEpochMilli(scenario.cluster.node(1).host().clock().wallMs());
            NewRecord<String, String> record =
                NewRecord.<String, String>of("key", "v").withTime(day);
            String name = "a";
            fill(client, name, 3);
            for (int i = 1; i < names.length(); i++) {
              if (i == first + 1) {
                client.topic(name).send(record);
              }
              topics.delete(name);
              topics.undelete(name, names.substring(i, i + 1));
              name = names.substring(i, i + 1);
            }
            client.topic(name).send(record);
            assertThat(read(client, name)).hasSize(2);
          });
    }
  }

  /// Its sequence numbers begin at 0 again, like those of the records that the topic has.
  @ParameterizedTest
  @ValueSource(ints = {1, 8})
  void aProducerContinuesUnderTheNewName(int count) {
    try (ClusterFixture scenario = new ClusterFixture(3)) {
      run(
          scenario,
          (client, topics) -> {
            fill(client, "a", 3, Collections.nCopies(count, "old").toArray(String[]::new));
            topics.delete("a");
            topics.undelete("a", "b");
            List.of("1", "2", "3").forEach(value -> client.topic("b").send("key", value));
            assertThat(read(client, "b")).hasSize(count + 3).endsWith("1", "2", "3");
          });
    }
  }

  @Test
  void anAddedPartitionBeginsAfterTheDeletion() {
    try (ClusterFixture scenario = new ClusterFixture(3)) {
      run(
          scenario,
          (client, topics) -> {
            fill(client, "a", 3, "1");
            topics.delete("a");
            topics.undelete("a");
            topics.grow("a", 2);
            var topic = scenario.cluster.image().topic("a").orElseThrow();
            int returnEpoch =
                scenario
                    .cluster
                    .image()
                    .topics()
                    .trash()
                    .deletionsOf("a")
                    .getFirst()
                    .key()
                    .returnEpoch();
            assertThat(topic.partitions().values())
                .hasSize(2)
                .allMatch(each -> each.leaderEpoch() >= returnEpoch);
          });
    }
  }

  @Test
  void anOldCopyOfADiskDoesNotWinOverCompleteLogsWithoutCheckpoints() {
    try (ClusterFixture scenario = new ClusterFixture(3)) {
      run(scenario, (client, _) -> fill(client, "a", 3, "1"));
      scenario.pass(Duration.ofSeconds(10));
      Node node = scenario.cluster.node(1);
      var old = node.host().disk().backUp(DATA);
      run(
          scenario,
          (client, topics) -> {
            client.topic("a").send("key", "2");
            topics.delete("a");
          });
      scenario.pass(Duration.ofSeconds(10));
      for (Node each : scenario.cluster.nodes()) {
        each.crash();
        each.host().disk().files(DATA).stream()
            .filter(file -> file.toString().endsWith("-trash/millrace-checkpoint"))
            .forEach(file -> each.host().disk().tamper(file, Optional.empty()));
      }
      node.host().disk().restore(DATA, old);
      restart(scenario, scenario.cluster.nodes());
      run(
          scenario,
          (client, topics) -> {
            topics.undelete("a");
            assertThat(read(client, "a")).containsExactly("1", "2");
          });
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOldCopyOfTheOnlyDiskIsUsedOnlyIfTheOperatorAcceptsIt(boolean isOfEarlierDeletion) {
    try (ClusterFixture scenario = new ClusterFixture(3)) {
      run(scenario, (client, _) -> fill(client, "a", 1, "1"));
      Node node = scenario.leader("a");
      if (isOfEarlierDeletion) {
        run(scenario, (_, topics) -> topics.delete("a"));
      }
      scenario.pass(Duration.ofSeconds(10));
      SimulatedDisk disk = node.host().disk();
      var old = disk.backUp(DATA);
      run(
          scenario,
          (client, topics) -> {
            if (isOfEarlierDeletion) {
              topics.undelete("a");
            }
            client.topic("a").send("key", "2");
            topics.delete("a");
          });
      scenario.pass(Duration.ofSeconds(10));
      node.crash();
      disk.restore(DATA, old);

      // At the second start the directory no longer counts as rolled back.
      for (int start = 0; start < 2; start++) {
        restart(scenario, List.of(node));
        run(
            scenario,
            (_, topics) ->
                assertThatThrownBy(() -> topics.undelete("a"))
                    .hasMessageContaining("has no complete copy"));
        scenario.pass(Duration.ofSeconds(10));
        node.crash();
      }
      restart(scenario, List.of(node));
      List<Path> marks =
          disk.files(DATA).stream().filter(file -> file.endsWith("millrace-rolled-back")).toList();
      assertThat(marks).singleElement().asString().contains("-trash/");
      disk.tamper(marks.getFirst(), Optional.empty());

      run(
          scenario,
          (client, topics) -> {
            topics.undelete("a");
            assertThat(read(client, "a")).containsExactly("1");
          });
    }
  }

  @ParameterizedTest
  @CsvSource({"true, false", "false, false", "true, true", "false, true"})
  void theNextTransactionDoesNotDecideOneInARenamedTopic(boolean commits, boolean isOldProtocol) {
    try (ClusterFixture scenario = new ClusterFixture(3)) {
      run(
          scenario,
          (client, topics) -> {
            fill(client, "a", 3);
            try (Transactions transactions = client.transactions("writer")) {
              for (String topic : List.of("a", "b")) {
                boolean isCommit = commits == topic.equals("a");
                Transactions.Work work =
                    transaction -> {
                      transaction.send(client.topic(topic), "key", topic).join();
                      if (topic.equals("a")) {
                        topics.delete("a");
                        topics.undelete("a", "b");
                        client.topic("b").send("key", "plain");
                      }
                      if (!isCommit) {
                        throw new IOException("aborted");
                      }
                    };
                assertThat(catchThrowable(() -> transactions.run(work)) == null)
                    .isEqualTo(isCommit);
              }
            }
            scenario.sleep(Duration.ofSeconds(5));
            assertThat(read(client, "b")).containsExactlyInAnyOrder("plain", commits ? "a" : "b");
          },
          isOldProtocol ? ProductClients.TRANSACTIONS_V1 : ProductClients.NEWEST);
    }
  }

  @Test
  void metadataFromABackupSetsAsideADeletedTopicThatWasCreatedSince() {
    try (ClusterFixture scenario = new ClusterFixture(3)) {
      SimulatedCluster.Copy backup = scenario.cluster.copy();
      run(
          scenario,
          (client, topics) -> {
            fill(client, "a", 3, "1");
            topics.delete("a");
          });
      scenario.pass(Duration.ofSeconds(5));

      scenario.cluster.nodes().forEach(Node::crash);
      scenario.cluster.putBackMetadata(backup);
      scenario.cluster.set("accept.older.metadata", "true");
      restart(scenario, scenario.cluster.nodes());
      scenario.pass(Duration.ofSeconds(30));

      for (Node node : scenario.cluster.nodes()) {
        scenario.run(
            () ->
                assertThat(node.host().disk().list(ClusterFixture.DATA))
                    .anyMatch(name -> name.matches("a-0\\..*-stray")));
      }
    }
  }

  @Test
  void metadataFromABackupDoesNotPurgeATopicThatWasUndeletedSince() {
    try (ClusterFixture scenario = new ClusterFixture(3, "deleted.topic.retention.ms", "20000")) {
      run(
          scenario,
          (client, topics) -> {
            fill(client, "a", 3, "1");
            topics.delete("a");
          });
      SimulatedCluster.Copy backup = scenario.cluster.copy();
      run(
          scenario,
          (client, topics) -> {
            topics.undelete("a");
            client.topic("a").send("key", "2");
          });
      scenario.pass(Duration.ofSeconds(30));

      scenario.cluster.nodes().forEach(Node::crash);
      scenario.cluster.putBackMetadata(backup);
      scenario.cluster.set("accept.older.metadata", "true");
      restart(scenario, scenario.cluster.nodes());
      scenario.pass(Duration.ofSeconds(30));

      run(
          scenario,
          (client, topics) -> {
            topics.undelete("a");
            assertThat(read(client, "a")).containsExactly("1", "2");
          });
    }
  }
}
