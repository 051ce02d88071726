package io.millrace.scenarios.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.client.Client;
import io.millrace.client.Records;
import io.millrace.client.Subscription;
import io.millrace.client.admin.NewTopic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.MetadataResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecreatedTopicTest {
  /// The value of a record whose handler takes 20 s.
  private static final String SLOW = "slow";

  private final SequencedSet<Uuid> fetchedTopics = new LinkedHashSet<>();

  /// Refuses the first fetch of the second topic, as a broker does until it has opened the log.
  private final Tap refusal =
      exchange -> {
        if (exchange.request() instanceof FetchRequest request
            && request.topics().stream().anyMatch(each -> fetchedTopics.add(each.topicId()))
            && fetchedTopics.size() == 2) {
          exchange.changeAnswer(FetchResponse.class, this::refused);
        }
      };

  private FetchResponse refused(FetchResponse response) {
    var partition =
        FetchResponse.PartitionData.builder().errorCode(ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
    var topic =
        FetchResponse.FetchableTopicResponse.builder()
            .topicId(fetchedTopics.getLast())
            .partitions(List.of(partition.build()));
    return FetchResponse.builder()
        .sessionId(response.sessionId())
        .responses(List.of(topic.build()))
        .build();
  }

  @Test
  void theFirstRecordsOfARecreatedTopicAreHandledOnceAfterARefusedFetch() {
    List<String> handled = new ArrayList<>();
    try (ClusterFixture scenario = new ClusterFixture(1)) {
      scenario.run(
          () -> {
            try (Client client =
                scenario.connect(scenario.settings().createTopics(false), refusal)) {
              createWith(scenario, "old");
              var _ =
                  client
                      .topic("news")
                      .consume("readers")
                      .partitions(List.of(0))
                      .start(record -> handled.add(String.valueOf(record.value())));
              scenario.await("the old record", () -> !handled.isEmpty());
              client.admin().topics().delete("news");
              createWith(scenario, "new");
              scenario.host.clock().sleep(Duration.ofSeconds(30));
            }
          });
    }
    assertThat(fetchedTopics).hasSize(2);
    assertThat(handled).containsExactly("old", "new");
  }

  @Test
  void positionsInATopicWithoutALeaderDoNotApplyToItsSuccessor() {
    List<String> assigned = new ArrayList<>();
    List<String> fixed = new ArrayList<>();
    AtomicBoolean isFetching = new AtomicBoolean();
    Tap noFetches =
        exchange -> {
          if (exchange.api() == ApiKey.FETCH && !isFetching.get()) {
            exchange.lose();
          }
        };
    try (ClusterFixture scenario = new ClusterFixture(3)) {
      scenario.run(
          () -> {
            try (Client admin = scenario.connect()) {
              admin.admin().topics().create(NewTopic.of("news").withReplicas(1));
              send(admin, "old", 5);
              try (Subscription _ = consume(admin, assigned);
                  Subscription _ = consumeFixed(admin, fixed)) {
                scenario.await("the old records", () -> assigned.size() + fixed.size() == 10);
              }
              assigned.clear();
              fixed.clear();
              try (Client client = scenario.connect(false);
                  Client reader = scenario.connect(noFetches);
                  Records<String, String> read = reader.topic("news").read().from(5).follow()) {
                scenario.leader("news").kill();
                scenario.sleep(Duration.ofSeconds(30));
                try (Subscription _ = consume(client, assigned);
                    Subscription _ = consumeFixed(client, fixed)) {
                  scenario.sleep(Duration.ofSeconds(10));
                  recreate(admin, 10);
                  isFetching.set(true);
                  scenario.sleep(Duration.ofSeconds(30));
                }
                assertThat(read.next(Duration.ZERO)).extracting("value").isEqualTo("new0");
              }
            }
          });
    }
    assertThat(assigned).isEqualTo(values("new", 10));
    assertThat(fixed).isEqualTo(values("new", 10));
  }

  @Test
  void aTopicThatWasRecreatedBeforeTheSubscriptionIsReadFromItsEnd() {
    List<String> handled = new ArrayList<>();
    try (ClusterFixture scenario = new ClusterFixture(1)) {
      scenario.run(
          () -> {
            try (Client admin = scenario.connect();
                Client client = scenario.connect()) {
              send(client, "old", 1);
              recreate(admin, 5);
              var _ =
                  client
                      .topic("news")
                      .consume("fixed")
                      .partitions(List.of(0))
                      .fromEnd()
                      .start(record -> handled.add(String.valueOf(record.value())));
              scenario.sleep(Duration.ofSeconds(10));
              send(admin, "later", 1);
              scenario.sleep(Duration.ofSeconds(10));
            }
          });
    }
    assertThat(handled).containsExactly("later0");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20})
  void fromEndReadsATopicThatIsRecreatedMeanwhileFromItsBeginning(int secondsWithoutTopic) {
    List<String> handled = new ArrayList<>();
    try (ClusterFixture scenario = new ClusterFixture(1)) {
      scenario.run(
          () -> {
            try (Client admin = scenario.connect();
                Client client = scenario.connect(false)) {
              admin.admin().topics().create(NewTopic.of("news"));
              send(admin, "old", 1);
              var _ =
                  client
                      .topic("news")
                      .consume("assigned")
                      .fromEnd()
                      .start(record -> handled.add(String.valueOf(record.value())));
              scenario.sleep(Duration.ofSeconds(10));
              admin.admin().topics().delete("news");
              scenario.sleep(Duration.ofSeconds(secondsWithoutTopic));
              admin.admin().topics().create(NewTopic.of("news"));
              send(admin, "new", 5);
              scenario.sleep(Duration.ofSeconds(30));
            }
          });
    }
    assertThat(handled).isEqualTo(values("new", 5));
  }

  @Test
  void aTransactionCommitsNoOldOffsetToTheSuccessor() {
    AtomicBoolean isUninformed = new AtomicBoolean();
    Tap silence =
        exchange -> {
          if (isUninformed.get()
              && Set.of(ApiKey.FETCH, ApiKey.METADATA).contains(exchange.api())) {
            exchange.lose();
          }
        };
    try (ClusterFixture scenario = new ClusterFixture(1)) {
      scenario.run(
          () -> {
            try (Client admin = scenario.connect(true);
                Client client = scenario.connect(silence)) {
              admin.admin().topics().create(NewTopic.of("results"));
              admin.admin().topics().create(NewTopic.of("news"));
              send(admin, "old", 1);
              copy(client, "copies", scenario);
              scenario.sleep(Duration.ofSeconds(10));
              admin.topic("news").send("key", SLOW);
              scenario.sleep(Duration.ofSeconds(1));
              isUninformed.set(true);
              // The fetch that is waiting must not reveal the deletion either.
              scenario.sleep(Duration.ofSeconds(12));
              recreate(admin, 5);
              scenario.sleep(Duration.ofSeconds(12));
              assertThat(admin.admin().groups().offsets("copies")).isEmpty();
              isUninformed.set(false);
              scenario.sleep(Duration.ofSeconds(60));
              assertThat(results(admin, "copies", "new")).isEqualTo(values("new", 5));
            }
          });
    }
  }

  /// In some of the groups, the other member gets the new partition.
  @Test
  void theFormerOwnerLeavesTheOffsetOfTheSuccessorAlone() {
    List<String> groups = values("group", 8);
    try (ClusterFixture scenario = new ClusterFixture(1)) {
      scenario.run(
          () -> {
            try (Client admin = scenario.connect(true)) {
              admin.admin().topics().create(NewTopic.of("results"));
              admin.admin().topics().create(NewTopic.of("news"));
              send(admin, "old", 1);
              try (Client one = scenario.connect();
                  Client two = scenario.connect()) {
                for (Client member : List.of(one, two)) {
                  groups.forEach(group -> copy(member, group, scenario));
                  scenario.sleep(Duration.ofSeconds(10));
                }
                admin.topic("news").send("key", SLOW);
                scenario.sleep(Duration.ofSeconds(1));
                recreate(admin, 5);
                scenario.sleep(Duration.ofSeconds(60));
              }
              for (String group : groups) {
                assertThat(admin.admin().groups().offsets(group).values()).containsExactly(5L);
                assertThat(results(admin, group, "new")).isEqualTo(values("new", 5));
              }
            }
          });
    }
  }

  @Test
  void aTopicThatIsUndeletedAfterItsSuccessorIsReadOn() {
    List<String> handled = new ArrayList<>();
    try (ClusterFixture scenario = new ClusterFixture(1, "deleted.topic.retention.ms", "3600000")) {
      scenario.run(
          () -> {
            try (Client admin = scenario.connect(true);
                Client client = scenario.connect()) {
              admin.admin().topics().create(NewTopic.of("news"));
              send(admin, "old", 2);
              var _ =
                  client
                      .topic("news")
                      .consume("fixed")
                      .partitions(List.of(0))
                      .start(
                          record -> {
                            handled.add(String.valueOf(record.value()));
                            if (SLOW.equals(record.value()) && handled.size() == 3) {
                              scenario.sleep(Duration.ofSeconds(40));
                            }
                          });
              admin.admin().topics().create(NewTopic.of("results"));
              copy(client, "copies", scenario);
              scenario.sleep(Duration.ofSeconds(10));
              admin.topic("news").send("key", SLOW);
              scenario.sleep(Duration.ofSeconds(3));
              admin.admin().topics().delete("news");
              var original = admin.admin().topics().listDeleted().getFirst();
              admin.admin().topics().create(NewTopic.of("news"));
              scenario.sleep(Duration.ofSeconds(25));
              admin.admin().topics().delete("news");
              admin.admin().topics().undelete(original, "news");
              scenario.sleep(Duration.ofSeconds(10));
              send(admin, "later", 1);
              scenario.sleep(Duration.ofMinutes(2));
              assertThat(results(admin, "copies", ""))
                  .containsExactly("old0", "old1", SLOW, "later0");
            }
          });
    }
    // The slow record could not be committed.
    assertThat(handled).containsExactly("old0", "old1", SLOW, SLOW, "later0");
  }

  @Test
  void aTopicThatIsDeletedWhileItIsAssignedKeepsItsOffsetsWhenItIsUndeleted() {
    List<String> handled = new ArrayList<>();
    try (ClusterFixture scenario = new ClusterFixture(1, "deleted.topic.retention.ms", "3600000")) {
      scenario.run(
          () -> {
            try (Client admin = scenario.connect();
                Client client = scenario.connect(false)) {
              var topics = admin.admin().topics();
              topics.create(NewTopic.of("news"));
              send(admin, "old", 3);
              admin.admin().groups().seek("assigned", Map.of(new TopicPartition("news", 0), 2L));
              var _ =
                  client
                      .topic("news")
                      .consume("assigned")
                      .partitions(List.of(0))
                      .onAssigned(_ -> topics.delete("news"))
                      .start(record -> handled.add(String.valueOf(record.value())));
              scenario.sleep(Duration.ofSeconds(10));
              topics.undelete(topics.listDeleted().getFirst(), "news");
              scenario.sleep(Duration.ofSeconds(30));
            }
          });
    }
    assertThat(handled).containsExactly("old2");
  }

  @Test
  void aTopicIsFollowedAfterItsSuccessorWasDeletedDuringTheRestart() {
    List<String> handled = new ArrayList<>();
    try (ClusterFixture scenario = new ClusterFixture(1)) {
      scenario.run(
          () -> {
            try (Client admin = scenario.connect();
                Client client = scenario.connect(false)) {
              admin.admin().topics().create(NewTopic.of("news"));
              admin.topic("news").send("key", SLOW);
              var _ =
                  client
                      .topic("news")
                      .consume("fixed")
                      .partitions(List.of(0))
                      .start(
                          record -> {
                            handled.add(String.valueOf(record.value()));
                            scenario.sleep(Duration.ofSeconds(handled.size() == 1 ? 20 : 0));
                          });
              scenario.sleep(Duration.ofSeconds(2));
              recreate(admin, 0);
              scenario.sleep(Duration.ofSeconds(5));
              admin.admin().topics().delete("news");
              scenario.sleep(Duration.ofMinutes(2));
              admin.admin().topics().create(NewTopic.of("news"));
              send(admin, "new", 1);
              scenario.sleep(Duration.ofSeconds(30));
            }
          });
    }
    assertThat(handled).containsExactly(SLOW, "new0");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deleteFindsTheSuccessorWhileABrokerListsTheDeletedTopic(boolean purges) {
    List<MetadataResponse> withTopic = new ArrayList<>();
    Tap lag =
        exchange -> {
          if (exchange.api() == ApiKey.METADATA) {
            exchange.changeAnswer(
                MetadataResponse.class,
                response -> {
                  if (response.topics().stream().anyMatch(each -> !each.partitions().isEmpty())) {
                    withTopic.add(response);
                  }
                  return withTopic.isEmpty() ? response : withTopic.getFirst();
                });
          }
        };
    try (ClusterFixture scenario = new ClusterFixture(1, "deleted.topic.retention.ms", "3600000")) {
      scenario.run(
          () -> {
            try (Client client = scenario.connect(lag)) {
              var topics = client.admin().topics();
              topics.create(NewTopic.of("news"));
              topics.delete("news");
              topics.create(NewTopic.of("news"));
              if (purges) {
                topics.purge("news");
              } else {
                topics.delete("news");
              }
              assertThat(topics.listLatestDeleted()).hasSize(purges ? 0 : 2);
            }
          });
      assertThat(scenario.cluster.image().topic("news")).isEmpty();
    }
  }

  /// Only a cluster that takes commits by name can have applied an old offset to the successor.
  @ParameterizedTest
  @CsvSource({"5, 0", "6, 3"})
  void anOffsetOfTheSuccessorIsTrustedIfCommitsHaveTopicIds(short version, long expected) {
    Tap limit = ProductClients.upTo(ApiKey.TXN_OFFSET_COMMIT, version);
    try (ClusterFixture scenario = new ClusterFixture(1)) {
      scenario.run(
          () -> {
            try (Client admin = scenario.connect();
                Client client = scenario.connect(limit)) {
              admin.admin().topics().create(NewTopic.of("news"));
              admin.topic("news").send("key", SLOW);
              try (Subscription _ =
                  client
                      .topic("news")
                      .consume("fixed")
                      .partitions(List.of(0))
                      .start(_ -> scenario.sleep(Duration.ofSeconds(20)))) {
                scenario.sleep(Duration.ofSeconds(2));
                recreate(admin, 5);
                admin.admin().groups().seek("fixed", Map.of(new TopicPartition("news", 0), 3L));
                scenario.sleep(Duration.ofSeconds(5));
              }
              assertThat(admin.admin().groups().offsets("fixed").values())
                  .containsExactly(expected);
            }
          });
    }
  }

  @Test
  void thePurgeOfADeletedTopicSparesItAfterAnUndelete() {
    try (ClusterFixture scenario = new ClusterFixture(1)) {
      scenario.run(
          () -> {
            try (Client client = scenario.connect()) {
              var topics = client.admin().topics();
              topics.create(NewTopic.of("news"));
              topics.delete("news");
              var listed = topics.listLatestDeleted().getFirst();
              topics.undelete("news");

              assertThatThrownBy(() -> topics.purge(listed))
                  .hasMessageContaining("has been undeleted");
              assertThat(client.describe("news").id()).isEqualTo(listed.id());
            }
          });
    }
  }

  private static void copy(Client client, String group, ClusterFixture scenario) {
    var _ =
        client
            .topic("news")
            .consume(group)
            .startExactlyOnce(
                (record, transaction) -> {
                  if (SLOW.equals(record.value())) {
                    scenario.sleep(Duration.ofSeconds(20));
                  }
                  transaction.send(client.topic("results"), group, record.value());
                });
  }

  private static List<String> results(Client client, String group, String prefix) {
    List<String> found = new ArrayList<>();
    try (Records<String, String> records = client.topic("results").read().untilEnd()) {
      for (var record : records) {
        String value = String.valueOf(record.value());
        if (group.equals(record.key()) && value.startsWith(prefix)) {
          found.add(value);
        }
      }
    }
    return found;
  }

  private static Subscription consume(Client client, List<String> handled) {
    return client
        .topic("news")
        .consume("assigned")
        .start(record -> handled.add(String.valueOf(record.value())));
  }

  private static Subscription consumeFixed(Client client, List<String> handled) {
    return client
        .topic("news")
        .consume("fixed")
        .partitions(List.of(0))
        .start(record -> handled.add(String.valueOf(record.value())));
  }

  private static void recreate(Client admin, int records) {
    admin.admin().topics().delete("news");
    admin.admin().topics().create(NewTopic.of("news").withReplicas(1));
    send(admin, "new", records);
  }

  private static void send(Client client, String prefix, int count) {
    values(prefix, count).forEach(value -> client.topic("news").send("key", value));
  }

  private static List<String> values(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
  }

  private static void createWith(ClusterFixture scenario, String value) {
    try (Client writer = scenario.connect()) {
      writer.admin().topics().create(NewTopic.of("news"));
      writer.topic("news").send("key", value);
    }
  }
}
