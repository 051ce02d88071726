package io.millrace.scenarios.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.client.Client;
import io.millrace.client.Records;
import io.millrace.client.Subscription;
import io.millrace.client.admin.DeletedTopic;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.error.ClientException;
import io.millrace.host.Net;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ApiVersionsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A topic that is undeleted under another name is a new topic for clients.
class RenamedTopicTest {
  private static ClusterFixture cluster(int brokers) {
    var scenario = new ClusterFixture(brokers, "deleted.topic.retention.ms", "3600000");
    scenario.cluster.quorum().calmDown();
    return scenario;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void anIdleProducerOfTheOldNameDoesNotWriteIntoIt(int brokers) {
    try (ClusterFixture scenario = cluster(brokers)) {
      scenario.run(
          () -> {
            try (Client admin = scenario.connect(false);
                Client idle = scenario.connect(false)) {
              var topics = admin.admin().topics();
              topics.create(NewTopic.of("orders"));
              idle.topic("orders").send("key", "old");
              scenario.sleep(Duration.ofSeconds(10));
              topics.delete("orders");
              topics.create(NewTopic.of("orders"));
              scenario.await("the metadata", scenario.cluster::isKnownEverywhere);
              topics.undelete("orders", "rescued");
              scenario.sleep(Duration.ofSeconds(10));
              try {
                idle.topic("orders").send("key", "new");
              } catch (ClientException.Aborted e) {
                idle.topic("orders").send("key", "new");
              }
              idle.topic("rescued").send("key", "meant");
              assertThat(values(admin, "orders")).containsExactly("new");
              assertThat(values(admin, "rescued")).containsExactly("old", "meant");
            }
          });
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void duringAnUpgradeARenameGoesToAnUpgradedBroker(int upgraded) {
    try (ClusterFixture scenario = cluster(3)) {
      Net.Endpoint address = scenario.cluster.addresses().get(upgraded);
      List<Net.Endpoint> asked = new ArrayList<>();
      Tap earlierBrokers =
          exchange -> {
            if (exchange.api() == ApiKey.UNDELETE_TOPIC) {
              asked.add(exchange.node());
            } else if (exchange.api() == ApiKey.API_VERSIONS && !exchange.node().equals(address)) {
              exchange.changeAnswer(ApiVersionsResponse.class, RenamedTopicTest::withoutNewIds);
            }
          };
      scenario.create("a", 1, 3, Map.of());
      scenario.run(
          () -> {
            try (Client client = scenario.connect(earlierBrokers)) {
              client.admin().topics().delete("a");
              scenario.await("the metadata", scenario.cluster::isKnownEverywhere);
              client.admin().topics().undelete("a", "b");
            }
          });
      assertThat(asked).containsOnly(address);
    }
  }

  private static ApiVersionsResponse withoutNewIds(ApiVersionsResponse response) {
    return response.toBuilder()
        .apiKeys(
            response.apiKeys().stream()
                .map(
                    each ->
                        each.apiKey() == ApiKey.UNDELETE_TOPIC.id()
                            ? each.toBuilder().maxVersion((short) 0).build()
                            : each)
                .toList())
        .build();
  }

  @Test
  void everyNewNameHasAnIdOfItsOwnAndTheOffsets() {
    try (ClusterFixture scenario = cluster(3)) {
      List<Uuid> ids = new ArrayList<>();
      List<String> handled = new ArrayList<>();
      scenario.create("a", 1, 3, Map.of());
      scenario.run(
          client -> {
            var topics = client.admin().topics();
            String name = "a";
            for (String next : List.of("b", "b", "a", "c")) {
              client.topic(name).send("key", next);
              try (Subscription _ =
                  client.topic(name).consume("readers").start(each -> handled.add(each.value()))) {
                scenario.sleep(Duration.ofSeconds(20));
              }
              ids.add(client.describe(name).id());
              topics.delete(name);
              DeletedTopic deleted = topics.listLatestDeleted().getFirst();
              assertThat(deleted.id()).isEqualTo(ids.getLast());
              topics.undelete(deleted, next);
              // As after a lost response.
              topics.undelete(deleted, next);
              name = next;
              scenario.await("the metadata", scenario.cluster::isKnownEverywhere);
            }
            ids.add(client.describe("c").id());
          });
      assertThat(handled).containsExactly("b", "b", "a", "c");
      assertThat(ids.remove(2)).isEqualTo(ids.get(1));
      assertThat(ids).doesNotHaveDuplicates();

      scenario.cluster.nodes().forEach(node -> node.kill());
      scenario.cluster.nodes().forEach(node -> node.restart());
      scenario.pass(Duration.ofSeconds(30));
      scenario.run(
          client -> {
            assertThat(client.describe("c").id()).isEqualTo(ids.getLast());
            assertThat(values(client, "c")).isEqualTo(handled);
            client.admin().topics().purge("c");
          });
      assertThat(scenario.cluster.image().topic("c")).isEmpty();
      assertThat(scenario.cluster.image().topics().aliases().isEmpty()).isTrue();
    }
  }

  @Test
  void readersGoOnIfTheNameIsBackBetweenTwoHeartbeats() {
    List<String> handled = new ArrayList<>();
    try (ClusterFixture scenario = cluster(1)) {
      scenario.create("a", 1, 1, Map.of());
      scenario.run(
          () -> {
            try (Client admin = scenario.connect(false);
                Client client = scenario.connect(false);
                Subscription _ =
                    client.topic("a").consume("group").start(each -> handled.add(each.value()));
                Subscription _ =
                    client.queue("queue", "a").start(job -> handled.add(job.value()))) {
              scenario.sleep(Duration.ofSeconds(12));
              admin.topic("a").send("key", "before");
              scenario.sleep(Duration.ofSeconds(10));
              var topics = admin.admin().topics();
              topics.delete("a");
              topics.undelete("a", "b");
              topics.delete("b");
              topics.undelete("b", "a");
              admin.topic("a").send("key", "after");
              scenario.sleep(Duration.ofMinutes(1));
            }
          });
    }
    assertThat(handled).containsExactly("before", "before", "after", "after");
  }

  /// franz-go keeps a topic's id for as long as it runs.
  @Test
  void aProducerThatKeepsTheOldIdIsRefusedForGood() {
    try (ClusterFixture scenario = cluster(1)) {
      scenario.create("orders", 1, 1, Map.of());
      Uuid old = scenario.cluster.image().topic("orders").orElseThrow().id();
      List<ErrorCode> errors = new ArrayList<>();
      Tap stubborn =
          exchange -> {
            if (exchange.request() instanceof ProduceRequest produce) {
              Uuid current = produce.topicData().getFirst().topicId();
              exchange.changeRequest(produce.withTopicIds(_ -> old));
              exchange.changeAnswer(
                  ProduceResponse.class,
                  response -> {
                    var topic = response.responses().getFirst();
                    assertThat(topic.topicId()).isEqualTo(old);
                    errors.add(
                        ErrorCode.forCode(topic.partitionResponses().getFirst().errorCode()));
                    return response.withTopicIds(_ -> current);
                  });
            }
          };
      scenario.run(
          () -> {
            try (Client admin = scenario.connect(false);
                Client client = scenario.connect(stubborn)) {
              admin.admin().topics().delete("orders");
              admin.admin().topics().undelete("orders", "rescued");
              admin.admin().topics().create(NewTopic.of("orders"));
              assertThatThrownBy(() -> client.topic("orders").send("key", "new"))
                  .isInstanceOf(ClientException.class);
              assertThat(values(admin, "rescued")).isEmpty();
            }
          });
      assertThat(errors).containsOnly(ErrorCode.UNKNOWN_TOPIC_ID);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aQueueWorkerOfTheOldNameLeavesItsJobs(boolean isPaused) {
    List<String> handled = new ArrayList<>();
    try (ClusterFixture scenario = cluster(1)) {
      scenario.create("orders", 1, 1, Map.of());
      scenario.run(
          () -> {
            try (Client admin = scenario.connect(false);
                Client client = scenario.connect(false);
                Subscription old =
                    client
                        .queue("workers", "orders")
                        .start(job -> handled.add(job.topic() + " " + job.value()))) {
              scenario.sleep(Duration.ofSeconds(10));
              admin.topic("orders").send("key", "old");
              scenario.sleep(Duration.ofSeconds(5));
              if (isPaused) {
                old.pause();
                scenario.sleep(Duration.ofSeconds(7));
              }
              admin.admin().topics().delete("orders");
              admin.admin().topics().create(NewTopic.of("orders"));
              admin.admin().topics().undelete("orders", "rescued");
              admin.topic("rescued").send("key", "kept");
              old.resume();
              scenario.sleep(Duration.ofSeconds(20));
              admin.topic("orders").send("key", "new");
              scenario.sleep(Duration.ofSeconds(10));
              try (Subscription _ =
                  admin
                      .queue("workers", "rescued")
                      .start(job -> handled.add(job.topic() + " " + job.value()))) {
                scenario.sleep(Duration.ofSeconds(20));
              }
            }
          });
    }
    assertThat(handled).containsExactly("orders old", "orders new", "rescued kept");
  }

  @Test
  void anUndeleteSucceedsAtOnceAfterABrokerHasRestarted() {
    try (ClusterFixture scenario = cluster(3)) {
      scenario.create("orders", 6, 1, Map.of());
      for (var node : scenario.cluster.nodes()) {
        scenario.await(scenario.cluster::isSettled);
        node.kill();
        node.restart();
        scenario.pass(Duration.ofSeconds(30));
        scenario.await(scenario.cluster::isSettled);
        scenario.run(
            client -> {
              client.admin().topics().delete("orders");
              scenario.await("the metadata", scenario.cluster::isKnownEverywhere);
              client.admin().topics().undelete("orders");
            });
        assertThat(scenario.cluster.image().topic("orders")).isPresent();
      }
    }
  }

  /// The member's heartbeats may or may not fall between the deletion and the new subscription.
  @ParameterizedTest
  @CsvSource({"20000, 0", "20250, 0", "24900, 0", "24990, 0", "20000, 1000", "20000, 20000"})
  void aPatternReadsOnUnderTheNewName(int beforeMs, int deletedMs) {
    List<String> handled = new ArrayList<>();
    try (ClusterFixture scenario = cluster(1)) {
      scenario.run(
          () -> {
            try (Client admin = scenario.connect(false);
                Client client = scenario.connect(false)) {
              var topics = admin.admin().topics();
              topics.create(NewTopic.of("shop.a"));
              admin.topic("shop.a").send("key", "before");
              var _ =
                  client
                      .consumeMatching("readers", Pattern.compile("shop\\..*"))
                      .start(record -> handled.add(record.topic() + " " + record.value()));
              scenario.sleep(Duration.ofMillis(beforeMs));
              topics.delete("shop.a");
              scenario.sleep(Duration.ofMillis(deletedMs));
              topics.undelete("shop.a", "shop.b");
              admin.topic("shop.b").send("key", "after");
              scenario.sleep(Duration.ofMinutes(1));
            }
          });
    }
    assertThat(handled).containsExactly("shop.a before", "shop.b after");
  }

  @Test
  void aPausedReaderOfTheOldNameDoesNotFollowIt() {
    List<String> handled = new ArrayList<>();
    try (ClusterFixture scenario = cluster(1)) {
      scenario.run(
          () -> {
            try (Client admin = scenario.connect(false);
                Client client =
                    scenario.connect(
                        scenario.settings().createTopics(false).bufferBytes(1 << 20))) {
              var topics = admin.admin().topics();
              topics.create(NewTopic.of("orders"));
              for (int i = 0; i < 8; i++) {
                admin.topic("orders").send("old", "x".repeat(500_000));
              }
              try (Records<String, String> records = client.topic("orders").read().follow()) {
                scenario.sleep(Duration.ofSeconds(10));
                topics.delete("orders");
                topics.undelete("orders", "rescued");
                admin.topic("rescued").send("new", "");
                scenario.sleep(Duration.ofSeconds(30));
                for (var record = records.next(Duration.ofSeconds(10));
                    record != null;
                    record = records.next(Duration.ofSeconds(10))) {
                  handled.add(String.valueOf(record.key()));
                }
              }
            }
          });
    }
    assertThat(handled).containsOnly("old").hasSizeLessThan(8);
  }

  private static List<String> values(Client client, String topic) {
    List<String> values = new ArrayList<>();
    try (Records<String, String> records = client.topic(topic).read().untilEnd()) {
      records.forEach(record -> values.add(String.valueOf(record.value())));
    }
    return values;
  }
}
