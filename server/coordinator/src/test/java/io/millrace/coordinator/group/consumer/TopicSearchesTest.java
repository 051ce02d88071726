package io.millrace.coordinator.group.consumer;

import static io.millrace.coordinator.group.consumer.ConsumerShard.beat;
import static io.millrace.coordinator.group.consumer.ConsumerShard.error;
import static io.millrace.coordinator.group.consumer.ConsumerShard.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.message.ConsumerGroupHeartbeatResponse;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// No search is small enough for a command here.
final class TopicSearchesTest {
  /// Each name takes 6 million steps by the estimate, so a slice compares nine.
  private static final String COSTLY = "w.*|" + "x".repeat(30_000);

  private final ConsumerShard cluster = new ConsumerShard();

  @BeforeEach
  void createTopics() {
    cluster.maxCommandSteps = 0;
    cluster.createTopics(List.of("t", "w0", "w1"), 1);
  }

  private ConsumerGroupHeartbeatResponse heartbeat(String member) {
    cluster.shard.advance(Duration.ofSeconds(1));
    return cluster.heartbeat(beat(member, cluster.epochOf(member)));
  }

  private int settledPartitions(String member) {
    for (int i = 0; i < 3; i++) {
      assertThat(error(heartbeat(member))).isEqualTo(ErrorCode.NONE);
    }
    return cluster.targetOf(member).size();
  }

  @Test
  void aMemberGetsItsTopicsWithALaterHeartbeat() {
    ConsumerGroupHeartbeatResponse joined =
        cluster.heartbeat(join("a").subscribedTopicRegex("w.*"));

    assertThat(cluster.assigned(joined, "w0")).isEmpty();
    assertThat(joined.heartbeatIntervalMs()).isLessThan(1_000);
    assertThat(settledPartitions("a")).isEqualTo(2);
    assertThat(cluster.shard.replay().hardState()).isEqualTo(cluster.shard.machine().hardState());

    cluster.createTopic("w2", 1);
    cluster.shard.advance(Duration.ofSeconds(10));
    assertThat(settledPartitions("a")).isEqualTo(3);
  }

  @Test
  void theNextLeaderSearchesAgain() {
    cluster.heartbeat(join("a").subscribedTopicRegex("w.*"));

    cluster.shard.reload();

    assertThat(settledPartitions("a")).isEqualTo(2);
  }

  @Test
  void aCostlySearchHoldsUpNoOther() {
    cluster.createTopics(IntStream.range(0, 30).mapToObj(i -> "w".repeat(200) + i).toList(), 1);
    cluster.shard.holdsComputations = true;
    cluster.heartbeat(join("costly").subscribedTopicRegex(COSTLY));
    cluster.heartbeat(join("cheap").subscribedTopicRegex("t"));

    cluster.shard.finishComputations();
    cluster.shard.finishComputations();
    heartbeat("cheap");
    heartbeat("costly");

    assertThat(TopicRegexes.isPending(cluster.group(), "t")).isFalse();
    assertThat(TopicRegexes.isPending(cluster.group(), COSTLY)).isTrue();
    for (int slice = 0; slice < 4; slice++) {
      cluster.shard.finishComputations();
    }
    cluster.shard.holdsComputations = false;
    assertThat(settledPartitions("costly")).isEqualTo(32);
  }

  @Test
  void aSearchEndsWithItsLastSubscriber() {
    cluster.heartbeat(join("a").subscribedTopicRegex("w.*"));
    cluster.heartbeat(beat("a", -1));
    cluster.createTopic("w2", 1);

    cluster.heartbeat(join("b").subscribedTopicRegex("w.*"));

    assertThat(settledPartitions("b")).isEqualTo(3);
  }

  @Test
  void tooManyMatchesAreRefusedToTheirSubscriberAlone() {
    cluster.createTopics(IntStream.range(0, 100).mapToObj(i -> "w".repeat(200) + i).toList(), 1);
    cluster.shard.maxBatchBytes = 10_000;
    cluster.heartbeat(join("a", "t"));
    cluster.heartbeat(join("b").subscribedTopicRegex("w.*"));

    assertThat(error(heartbeat("b"))).isEqualTo(ErrorCode.INVALID_REGULAR_EXPRESSION);
    assertThat(settledPartitions("a")).isOne();
  }
}
