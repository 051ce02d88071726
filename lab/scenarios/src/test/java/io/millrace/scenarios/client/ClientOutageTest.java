package io.millrace.scenarios.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.client.Client;
import io.millrace.client.Records;
import io.millrace.client.Topic;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.error.ClientException;
import io.millrace.client.observe.ClientEvent;
import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.host.Deadline;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeConfigsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.protocol.message.ProduceRequest;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Millrace's own client with brokers that are away or behind.
final class ClientOutageTest {
  @Test
  @Tag("slow")
  void aClusterThatIsAwayIsReportedAtABoundedRateAndSoIsItsReturn() {
    try (ClusterFixture scenario = new ClusterFixture(3, "num.partitions", "30")) {
      List<String> handled = new ArrayList<>();
      List<Client> clients = new ArrayList<>();
      scenario.run(
          () -> {
            clients.add(scenario.connect());
            Topic<String, String> news = clients.getFirst().topic("news");
            news.send("key", "before");
            news.consume("readers").start(record -> handled.add(record.value()));
            scenario.await("the first record", () -> !handled.isEmpty());
            scenario.sleep(Duration.ofSeconds(5));
          });
      assertThat(logged(scenario)).isEmpty();

      scenario.cluster.nodes().forEach(SimulatedCluster.Node::kill);
      scenario.simulation.runFor(Duration.ofSeconds(10));
      assertThat(logged(scenario)).isNotEmpty().allMatch(event -> event.kind() == Kind.RETRYING);
      assertThat(logged(scenario)).anyMatch(event -> event.message().matches(".*b\\d:9092.*"));
      scenario.simulation.runFor(Duration.ofMinutes(8));
      scenario.events.clear();
      scenario.simulation.runFor(Duration.ofMinutes(1));
      assertThat(logged(scenario)).hasSizeBetween(1, 30);
      assertThat(scenario.events).hasSizeGreaterThan(1000);

      scenario.cluster.nodes().forEach(SimulatedCluster.Node::restart);
      scenario.run(
          () -> {
            try (Client client = clients.getFirst()) {
              client.topic("news").send("key", "after");
              scenario.await("the second record", () -> handled.contains("after"));
            }
          });
      assertThat(logged(scenario)).anyMatch(event -> event.kind() == Kind.RECOVERED);
    }
  }

  @Test
  void aRefusedBatchIsSentAgainLessAndLessOften() {
    try (ClusterFixture scenario = new ClusterFixture(3)) {
      scenario.create("strict", 1, 3, Map.of("min.insync.replicas", "3"));
      SimulatedCluster.Node follower =
          scenario.cluster.node(scenario.leader("strict").id() % 3 + 1);
      follower.kill();
      scenario.pass(Duration.ofSeconds(20));
      AtomicInteger attempts = new AtomicInteger();
      Tap produces =
          exchange -> attempts.addAndGet(exchange.request() instanceof ProduceRequest ? 1 : 0);
      scenario.run(
          () -> {
            try (Client client = scenario.connect(produces)) {
              var receipt = client.topic("strict").sendAsync("key", "value");
              scenario.sleep(Duration.ofSeconds(2));
              assertThat(attempts.get()).isGreaterThan(20);
              scenario.sleep(Duration.ofSeconds(20));
              attempts.set(0);
              scenario.sleep(Duration.ofSeconds(20));
              assertThat(attempts.get()).isBetween(15, 20);
              follower.restart();
              assertThat(receipt.join().offset()).isZero();
            }
          });
    }
  }

  private static List<ClientEvent> logged(ClusterFixture scenario) {
    return scenario.events.stream().filter(event -> event.level() != Level.DEBUG).toList();
  }

  @Test
  void aReaderLeavesTheReplicaOfItsRackWhenThatFallsOutOfSync() {
    try (ClusterFixture scenario =
        new ClusterFixture(
            3,
            "replica.selector.class",
            "org.apache.kafka.common.replica.RackAwareReplicaSelector",
            "replica.lag.time.max.ms",
            "2000")) {
      scenario.run(() -> readPastAStaleReplica(scenario));
    }
  }

  private static void readPastAStaleReplica(ClusterFixture scenario) throws InterruptedException {
    List<String> fetchedFrom = new ArrayList<>();
    Tap fetches =
        exchange -> {
          if (exchange.request() instanceof FetchRequest) {
            fetchedFrom.add(exchange.node().host());
          }
        };
    try (Client writer = scenario.connect()) {
      writer.admin().topics().create(NewTopic.of("news").withReplicas(3));
      writer.topic("news").send("key", "before");
      int leaderId = writer.describe("news").partition(0).leader();
      String leader = scenario.cluster.node(leaderId).name();
      String near = scenario.cluster.node(leaderId % 3 + 1).name();
      try (Client reader = scenario.connect(scenario.settings().rack(near), fetches);
          Records<String, String> records = reader.topic("news").read().follow()) {
        assertThat(records.next(ClusterFixture.LIMIT)).extracting("value").isEqualTo("before");
        scenario.await("a fetch in the rack", () -> fetchedFrom.getLast().equals(near));

        scenario.simulation.network().cut(leader, near);
        writer.topic("news").send("key", "after");
        // Much less than the five minutes after which the leader is asked in any case.
        assertThat(records.next(Duration.ofSeconds(20))).extracting("value").isEqualTo("after");
        // If the near broker is the controller, it fences the leader and stays in sync itself.
        assertThat(
                scenario
                    .cluster
                    .image()
                    .partition(new TopicPartition("news", 0))
                    .orElseThrow()
                    .isr())
            .extracting(id -> scenario.cluster.node(id).name())
            .contains(fetchedFrom.getLast());
      }
    }
  }

  /// For 30 s the brokers call a topic unknown that exists, or that they are about to create.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTopicThatIsSlowToAppearIsWaitedFor(boolean exists) {
    try (ClusterFixture scenario =
        new ClusterFixture(1, "auto.create.topics.enable", Boolean.toString(!exists))) {
      scenario.run(
          () -> {
            if (exists) {
              try (Client admin = scenario.connect()) {
                admin.admin().topics().create(NewTopic.of("news"));
              }
            }
            Deadline caughtUp = scenario.host.clock().deadlineIn(Duration.ofSeconds(30));
            Tap lag =
                exchange -> {
                  if (exchange.request() instanceof MetadataRequest request
                      && !scenario.host.clock().isPast(caughtUp)) {
                    exchange.changeRequest(
                        request.toBuilder().allowAutoTopicCreation(false).build());
                    exchange.changeAnswer(MetadataResponse.class, ClientOutageTest::withoutTopics);
                  }
                };
            try (Client client = scenario.connect(lag)) {
              assertThat(client.topic("news").send("key", "value").offset()).isZero();
              assertThat(scenario.host.clock().isPast(caughtUp)).isTrue();
            }
          });
    }
  }

  /// The first broker knows only itself, and neither the topic nor its settings.
  @Test
  void aBrokerThatIsFarBehindDoesNotDecideAlone() {
    Tap stale =
        exchange -> {
          if (!exchange.node().host().equals("b1")) {
            return;
          }
          if (exchange.api() == ApiKey.METADATA) {
            exchange.changeAnswer(
                MetadataResponse.class,
                answer ->
                    withoutTopics(answer).toBuilder()
                        .brokers(
                            answer.brokers().stream().filter(node -> node.nodeId() == 1).toList())
                        .build());
          } else if (exchange.api() == ApiKey.DESCRIBE_CONFIGS) {
            exchange.changeAnswer(
                DescribeConfigsResponse.class,
                answer -> answer.toBuilder().results(List.of()).build());
          }
        };
    try (ClusterFixture scenario = new ClusterFixture(3)) {
      scenario.run(
          () -> {
            try (Client admin = scenario.connect();
                Client client = scenario.connect(stale)) {
              admin.admin().topics().create(NewTopic.of("news").withPartitions(2));
              assertThat(client.describe("news").partitions()).hasSize(2);
            }
          });
    }
  }

  @Test
  void aBrokerThatGoesAwayBeforeItHasConfirmedAMissingTopicDoesNotDecide() {
    try (ClusterFixture scenario = new ClusterFixture(1)) {
      scenario.run(
          () -> {
            AtomicBoolean isBehind = new AtomicBoolean(true);
            Tap restart =
                exchange -> {
                  if (exchange.api() == ApiKey.METADATA && isBehind.get()) {
                    exchange.changeAnswer(MetadataResponse.class, ClientOutageTest::withoutTopics);
                  } else if (exchange.api() == ApiKey.DESCRIBE_CONFIGS) {
                    isBehind.set(false);
                    exchange.lose();
                  }
                };
            try (Client admin = scenario.connect();
                Client client = scenario.connect(restart)) {
              admin.admin().topics().create(NewTopic.of("news").withPartitions(2));
              assertThat(client.describe("news").partitions()).hasSize(2);
              assertThat(isBehind).isFalse();
            }
          });
    }
  }

  private static MetadataResponse withoutTopics(MetadataResponse answer) {
    short unknown = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code();
    return answer.toBuilder()
        .topics(
            answer.topics().stream()
                .map(topic -> topic.toBuilder().errorCode(unknown).partitions(List.of()).build())
                .toList())
        .build();
  }

  @Test
  void aTopicThatWillNotAppearIsRefusedWithinSeconds() {
    try (ClusterFixture scenario = new ClusterFixture(1, "auto.create.topics.enable", "false")) {
      scenario.run(
          () -> {
            Deadline soon = scenario.host.clock().deadlineIn(Duration.ofSeconds(10));
            try (Client client = scenario.connect()) {
              assertThatThrownBy(() -> client.topic("news").send("key", "value"))
                  .isInstanceOf(ClientException.Refused.class)
                  .hasMessageContaining("there is no such topic");
              assertThat(scenario.host.clock().isPast(soon)).isFalse();
            }
          });
    }
  }
}
