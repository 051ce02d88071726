package io.millrace.scenarios.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.client.Client;
import io.millrace.client.Records;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.error.ClientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A topic that is undeleted under another name keeps its id.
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
