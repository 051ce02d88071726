package io.millrace.coordinator.group.consumer;

import static io.millrace.coordinator.group.consumer.ConsumerShard.beat;
import static io.millrace.coordinator.group.consumer.ConsumerShard.error;
import static io.millrace.coordinator.group.consumer.ConsumerShard.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.GroupCommand;
import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.protocol.message.ConsumerGroupHeartbeatResponse;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Groups with so many members, topics or partitions that they do not fit into one batch of the
/// internal topic, or that work per member and partition would take seconds.
class LargeGroupTest {
  private final ConsumerShard cluster = new ConsumerShard();

  private ConsumerGroupHeartbeatResponse heartbeat(String member, int epoch) {
    cluster.shard.advance(Duration.ofSeconds(1));
    return cluster.heartbeat(beat(member, epoch));
  }

  private static ConsumerMember member(ConsumerShard cluster, String id) {
    return Objects.requireNonNull(cluster.group().member(id));
  }

  @Test
  void aPatternMayMatchMoreThanOneBatchHolds() {
    List<String> names = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      names.add("w".repeat(60) + i);
    }
    cluster.createTopics(names, 1);
    ConsumerGroupHeartbeatResponse joined =
        cluster.heartbeat(join("a").subscribedTopicRegex("w+[0-9]+"));
    assertThat(error(joined)).isEqualTo(ErrorCode.NONE);
    assertThat(cluster.assigned(joined, names.get(9_999))).containsExactly(0);
    assertThat(cluster.group().targetOf("a").size()).isEqualTo(10_000);
    assertThat(cluster.shard.replay().hardState()).isEqualTo(cluster.shard.machine().hardState());
  }

  /// The parts of a decision are in batches of their own, so a crash may leave some of them.
  @Test
  void aJoinThatIsWrittenInPartIsMadeUpFor() {
    int parts = joinsAfterACrash(0);
    assertThat(parts).isGreaterThan(3);
    for (int kept = 1; kept <= parts; kept++) {
      joinsAfterACrash(kept);
    }
  }

  /// Joins a member, but keeps only the first `kept` parts of the decision. Returns the total
  /// number of parts.
  private static int joinsAfterACrash(int kept) {
    ConsumerShard shard = new ConsumerShard();
    shard.createTopic("t", 4);
    shard.createTopic("w0", 4);
    shard.heartbeat(join("a", "t"));
    shard.shard.advance(Duration.ofSeconds(1));
    Caller caller = shard.caller(1);
    var request = join("b").subscribedTopicRegex("w.*").build();
    List<List<StateRecord>> parts =
        new GroupCommand.ConsumerHeartbeat(request, caller)
            .decide(shard.shard.machine(), shard.shard.now())
            .atomicParts();
    for (List<StateRecord> part : parts.subList(0, kept)) {
      shard.shard.submit((_, _) -> Decision.write(part));
    }
    shard.shard.reload();
    ConsumerGroupHeartbeatResponse joined = shard.heartbeat(join("b").subscribedTopicRegex("w.*"));
    shard.shard.advance(Duration.ofSeconds(1));
    shard.heartbeat(beat("b", joined.memberEpoch()));
    ConsumerMember member = member(shard, "b");
    assertThat(member.current().assigned().toAssignment().size()).as("kept %d", kept).isEqualTo(4);
    return parts.size();
  }

  @Test
  void whatNoRecordHoldsIsRefusedToTheMemberThatWantsIt() {
    cluster.createTopic("t", 2);
    cluster.createTopic("wide", 20_000);
    List<String> names = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      names.add("w".repeat(150) + i);
    }
    cluster.createTopics(names, 1);
    cluster.shard.maxBatchBytes = 100_000;
    cluster.heartbeat(join("a", "t"));
    int written = cluster.shard.log().size();
    ConsumerGroupHeartbeatResponse pattern =
        cluster.heartbeat(join("b").subscribedTopicRegex("w+[0-9]+"));
    assertThat(error(pattern)).isEqualTo(ErrorCode.INVALID_REGULAR_EXPRESSION);
    assertThat(pattern.errorMessage()).contains("1000 topics").contains("100000");
    ConsumerGroupHeartbeatResponse list =
        cluster.heartbeat(join("b", names.toArray(String[]::new)));
    assertThat(error(list)).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(list.errorMessage()).contains("1000 topics");
    cluster.shard.advance(Duration.ofSeconds(1));
    ConsumerGroupHeartbeatResponse partitions = cluster.heartbeat(join("b", "wide"));
    assertThat(error(partitions)).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(partitions.errorMessage()).contains("20000 partitions");
    assertThat(cluster.shard.log()).hasSize(written);
    assertThat(error(heartbeat("a", 2))).isEqualTo(ErrorCode.NONE);
    assertThat(cluster.shard.refusals()).isZero();
  }

  /// The target is computed by a timer here, after the member was admitted.
  @Test
  void aMemberThatIsToHaveTooMuchLaterIsToldWithItsHeartbeat() {
    cluster.createTopic("t", 2);
    cluster.createTopic("wide", 20_000);
    cluster.shard.maxBatchBytes = 100_000;
    cluster.heartbeat(join("a", "t"));
    int epoch = cluster.heartbeat(join("b", "wide")).memberEpoch();
    ConsumerGroupHeartbeatResponse refused = heartbeat("b", epoch);
    assertThat(error(refused)).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(refused.errorMessage()).contains("20000 partitions");
    ConsumerGroupHeartbeatResponse a = heartbeat("a", 2);
    assertThat(error(a)).isEqualTo(ErrorCode.NONE);
    assertThat(a.memberEpoch()).isEqualTo(3);
  }

  @Test
  void aMemberGetsItsPartitionsOnceTheLimitIsRaised() {
    cluster.createTopic("wide", 20_000);
    cluster.shard.maxBatchBytes = 100_000;
    cluster.heartbeat(join("a"));
    int epoch = cluster.heartbeat(join("b", "wide")).memberEpoch();
    cluster.shard.advance(Duration.ofSeconds(1));
    assertThat(error(heartbeat("b", epoch))).isEqualTo(ErrorCode.INVALID_REQUEST);
    cluster.shard.maxBatchBytes = 1_000_000;
    ConsumerGroupHeartbeatResponse raised = heartbeat("b", epoch);
    assertThat(error(raised)).isEqualTo(ErrorCode.NONE);
    cluster.shard.advance(Duration.ofSeconds(1));
    heartbeat("b", raised.memberEpoch());
    assertThat(member(cluster, "b").current().assigned().toAssignment().size()).isEqualTo(20_000);
  }

  @Test
  void aMemberThatHadTooMuchMayAskForLessAtOnce() {
    cluster.createTopic("t", 2);
    cluster.createTopic("wide", 20_000);
    cluster.shard.maxBatchBytes = 100_000;
    cluster.heartbeat(join("a", "t"));
    int epoch = cluster.heartbeat(join("b", "wide")).memberEpoch();
    assertThat(error(heartbeat("b", epoch))).isEqualTo(ErrorCode.INVALID_REQUEST);
    ConsumerGroupHeartbeatResponse less =
        cluster.heartbeat(beat("b", epoch).subscribedTopicNames(List.of("t")));
    assertThat(error(less)).isEqualTo(ErrorCode.NONE);
    cluster.shard.advance(Duration.ofSeconds(1));
    assertThat(cluster.group().targetOf("b").size()).isOne();
  }

  @Test
  void aMemberWithoutPartitionsNeverHasTooMany() {
    cluster.createTopic("t", 1);
    cluster.heartbeat(join("a", "t"));
    int epoch = cluster.heartbeat(join("b", "t")).memberEpoch();
    cluster.shard.maxBatchBytes = 500;
    assertThat(error(heartbeat("b", epoch))).isEqualTo(ErrorCode.NONE);
    assertThat(cluster.group().target().epoch()).isEqualTo(cluster.group().epoch());
  }

  @Test
  void topicsThatAPatternCannotTakeInLeaveTheGroupAsItIs() {
    cluster.createTopic("w0", 2);
    cluster.shard.maxBatchBytes = 100_000;
    cluster.heartbeat(join("a").subscribedTopicRegex("w+[0-9]+"));
    List<String> names = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      names.add("w".repeat(150) + i);
    }
    cluster.createTopics(names, 1);
    cluster.shard.advance(Duration.ofMillis(10_001));
    assertThat(error(heartbeat("a", 2))).isEqualTo(ErrorCode.NONE);
    assertThat(cluster.group().targetOf("a").size()).isEqualTo(2);
    assertThat(cluster.shard.refusals()).isZero();
  }

  /// Takes a second or two; it took minutes when every member was compared with every topic.
  @Test
  @Timeout(300)
  @Tag("slow")
  void hundredsOfMembersShareThousandsOfTopics() {
    List<String> names = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      names.add("topic-" + i);
    }
    cluster.createTopics(names, 2);
    int members = 200;
    for (int i = 0; i < members; i++) {
      // Half of them by a pattern, the others by different lists.
      cluster.heartbeat(
          i % 2 == 0
              ? join("m" + i).subscribedTopicRegex("topic-.*")
              : join("m" + i, names.subList(i, 1_600 + i).toArray(String[]::new)));
    }
    TreeMap<String, Assignment> assigned = new TreeMap<>();
    for (int round = 0; round < 3; round++) {
      for (int i = 0; i < members; i++) {
        String id = "m" + i;
        ConsumerMember member = member(cluster, id);
        ConsumerGroupHeartbeatResponse response =
            cluster.heartbeat(
                beat(id, member.epoch())
                    .topicPartitions(
                        ConsumerShard.owned(member.current().assigned().toAssignment())));
        assertThat(error(response)).isEqualTo(ErrorCode.NONE);
        assigned.put(id, member(cluster, id).current().assigned().toAssignment());
      }
      cluster.shard.advance(Duration.ofSeconds(1));
    }
    assertThat(assigned.values()).allMatch(each -> each.size() == 20);
    assertThat(cluster.group().state()).isEqualTo("Stable");
  }
}
