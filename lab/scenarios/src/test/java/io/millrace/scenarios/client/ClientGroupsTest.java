package io.millrace.scenarios.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.ClusterFixture;
import io.millrace.broker.fixture.ProductClients;
import io.millrace.client.Client;
import io.millrace.client.Consumption;
import io.millrace.client.Subscription;
import io.millrace.client.Topic;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.client.record.NewRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.JoinGroupResponse;
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.TxnOffsetCommitRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a group of Millrace's own client keeps over changes of leaders, restarts and quiet times.
final class ClientGroupsTest {
  private static final TopicPartition FIRST = new TopicPartition("news", 0);
  private static final TopicPartition SECOND = new TopicPartition("news", 1);

  /// The ways to handle records, each of which commits in its own way.
  enum Handling {
    EACH,
    AT_MOST_ONCE,
    BATCHES,
    MANUAL,
    EXACTLY_ONCE;

    Subscription start(Consumption<String, String> group) {
      return switch (this) {
        case EACH -> group.start(_ -> {});
        case AT_MOST_ONCE -> group.atMostOnce().start(_ -> {});
        case BATCHES -> group.startBatches(10, Duration.ZERO, _ -> {});
        case MANUAL -> group.startManual((_, checkpoint) -> checkpoint.commit());
        case EXACTLY_ONCE -> group.startExactlyOnce((_, _) -> {});
      };
    }
  }

  /// Stores offsets 0 and 1 under one leader, and 2 to 4 under the next. Returns their epochs.
  private static List<Integer> writeUnderTwoLeaders(Client client) {
    client.admin().topics().create(NewTopic.of("news").withReplicas(2));
    Topic<String, String> news = client.topic("news");
    for (int offset = 0; offset < 5; offset++) {
      if (offset == 2) {
        client.admin().topics().lead(FIRST, 3 - client.describe("news").partition(0).leader());
      }
      news.send("key", "value");
    }
    List<Integer> epochs = new ArrayList<>();
    news.read().untilEnd().forEach(record -> epochs.add(record.leaderEpoch()));
    assertThat(epochs.get(2)).isGreaterThan(epochs.get(1));
    return epochs;
  }

  @ParameterizedTest
  @EnumSource
  void aCommitHasTheLeaderEpochOfItsLastRecord(Handling handling) {
    Map<Long, Integer> committed = new TreeMap<>();
    Tap commits =
        exchange -> {
          if (exchange.request() instanceof OffsetCommitRequest commit) {
            var partition = commit.topics().getFirst().partitions().getFirst();
            committed.put(partition.committedOffset(), partition.committedLeaderEpoch());
          } else if (exchange.request() instanceof TxnOffsetCommitRequest commit) {
            var partition = commit.topics().getFirst().partitions().getFirst();
            committed.put(partition.committedOffset(), partition.committedLeaderEpoch());
          }
        };
    try (ClusterFixture scenario = new ClusterFixture(2)) {
      scenario.run(
          () -> {
            try (Client client = scenario.connect(commits)) {
              List<Integer> epochs = writeUnderTwoLeaders(client);
              var _ = handling.start(client.topic("news").consume("readers"));
              scenario.await("the last commit", () -> committed.containsKey(5L));
              committed.remove(0L);
              committed.forEach(
                  (offset, epoch) ->
                      assertThat(epoch).isEqualTo(epochs.get(offset.intValue() - 1)));
            }
          });
    }
  }

  /// The group has read up to offset 4 from the first leader, whose log the second one has only up
  /// to offset 2 (KIP-320).
  @Test
  void aMemberRewindsIfTheLogHasLostWhatWasCommitted() {
    try (ClusterFixture scenario = new ClusterFixture(2)) {
      scenario.run(
          () -> {
            List<Long> handled = new ArrayList<>();
            try (Client writer = scenario.connect();
                Client old = scenario.connect(committing(writeUnderTwoLeaders(writer).getFirst()));
                Client client = scenario.connect()) {
              old.admin().groups().seek("readers", Map.of(FIRST, 4L));
              client.topic("news").consume("readers").start(record -> handled.add(record.offset()));
              scenario.await("the last record", () -> handled.contains(4L));
            }
            assertThat(handled).containsExactly(2L, 3L, 4L);
            assertThat(scenario.events).anyMatch(event -> event.kind() == Kind.OFFSET_REWOUND);
          });
    }
  }

  private static Tap committing(int epoch) {
    return exchange -> {
      if (exchange.request() instanceof OffsetCommitRequest commit) {
        var topic = commit.topics().getFirst();
        var partition = topic.partitions().getFirst().toBuilder().committedLeaderEpoch(epoch);
        exchange.changeRequest(
            commit.toBuilder()
                .topics(List.of(topic.toBuilder().partitions(List.of(partition.build())).build()))
                .build());
      }
    };
  }

  /// It is told to assign nothing (KIP-814), and still has to watch the topics.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRestartedStaticLeaderNoticesNewPartitions(boolean growsWhileAway) {
    AtomicBoolean hasSkipped = new AtomicBoolean();
    Tap joins =
        exchange -> {
          if (exchange.api() == ApiKey.JOIN_GROUP) {
            exchange.onAnswer(
                JoinGroupResponse.class,
                answer -> hasSkipped.compareAndSet(false, answer.skipAssignment()));
          }
        };
    try (ClusterFixture scenario = new ClusterFixture(1)) {
      scenario.run(
          () -> {
            try (Client client = scenario.connect(ProductClients.CLASSIC_GROUPS, joins)) {
              client.admin().topics().create(NewTopic.of("news"));
              Consumption<String, String> group =
                  client.topic("news").consume("readers").member("one");
              try (Subscription first = group.start(_ -> {})) {
                scenario.await("the assignment", () -> first.partitions().size() == 1);
              }
              if (growsWhileAway) {
                client.admin().topics().grow("news", 2);
              }
              try (Subscription second = group.start(_ -> {})) {
                scenario.await("the old assignment", () -> !second.partitions().isEmpty());
                assertThat(hasSkipped).isTrue();
                if (!growsWhileAway) {
                  client.admin().topics().grow("news", 2);
                }
                scenario.await("the new partition", () -> second.partitions().size() == 2);
              }
            }
          });
    }
  }

  /// One partition has a record to handle, and the other only the offset of an earlier run.
  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void quietOffsetsOfFixedPartitionsLastWhileTheProgramRuns(Handling handling) {
    try (ClusterFixture scenario =
        new ClusterFixture(
            1,
            "offsets.retention.minutes",
            "1",
            "offsets.retention.check.interval.ms",
            "1000",
            "num.partitions",
            "2")) {
      scenario.run(
          () -> {
            try (Client client = scenario.connect()) {
              Topic<String, String> news = client.topic("news");
              news.send(NewRecord.of("key", "old").withPartition(0));
              news.send(NewRecord.of("key", "new").withPartition(1));
              client.admin().groups().seek("readers", Map.of(FIRST, 1L));
              try (Subscription _ =
                  handling.start(news.consume("readers").partitions(List.of(0, 1)))) {
                for (int i = 0; i < 15; i++) {
                  scenario.sleep(Duration.ofSeconds(10));
                  assertThat(client.admin().groups().offsets("readers"))
                      .isEqualTo(Map.of(FIRST, 1L, SECOND, 1L));
                }
              }
              scenario.sleep(Duration.ofSeconds(70));
              assertThat(client.admin().groups().offsets("readers")).isEmpty();
            }
          });
    }
  }
}
