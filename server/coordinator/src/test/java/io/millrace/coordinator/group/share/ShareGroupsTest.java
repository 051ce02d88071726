package io.millrace.coordinator.group.share;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.TestShard;
import io.millrace.coordinator.group.GroupCommand;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.group.MachineParts;
import io.millrace.coordinator.group.ShareCommand;
import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.consumer.ConsumerShard;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ShareGroupHeartbeatRequest;
import io.millrace.protocol.message.ShareGroupHeartbeatResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Share groups in the group coordinator's state machine.
final class ShareGroupsTest {
  private final ConsumerShard cluster = new ConsumerShard();
  private final TestShard<GroupMachine> shard = cluster.shard;

  ShareGroupsTest() {
    cluster.groupSettings.put("share.assignment.interval.ms", "0");
    cluster.createTopic("t", 2);
  }

  @AfterEach
  void theLogHasTheSameState() {
    assertThat(shard.replay().hardState()).isEqualTo(shard.machine().hardState());
  }

  private ShareAnswer<ShareGroupHeartbeatResponse> beat(
      String member, int epoch, String... topics) {
    var request =
        ShareGroupHeartbeatRequest.builder()
            .groupId("g")
            .memberId(member)
            .memberEpoch(epoch)
            .subscribedTopicNames(topics.length == 0 ? null : List.of(topics));
    return shard.ask(new ShareCommand.Heartbeat(request.build(), cluster.caller(1)));
  }

  private ErrorCode error(String member, int epoch, String... topics) {
    return ErrorCode.forCode(beat(member, epoch, topics).response().errorCode());
  }

  private static List<Integer> partitions(ShareAnswer<ShareGroupHeartbeatResponse> answer) {
    return requireNonNull(answer.response().assignment()).topicPartitions().stream()
        .flatMap(topic -> topic.partitions().stream())
        .toList();
  }

  private Optional<StateWork> finish(ShareAnswer<?> answer, boolean isDone) {
    return shard.ask(new ShareCommand.Finish(requireNonNull(answer.work()), isDone));
  }

  private ShareGroup group() {
    return requireNonNull(MachineParts.of(shard.machine()).groups().find("g", ShareGroup.class));
  }

  @Test
  void membersGetPartitionsAtOnceAndALostResponseIsRepeated() {
    assertThat(partitions(beat("a", 0, "t"))).containsExactly(0, 1);
    assertThat(beat("a", 2).response().assignment()).isNull();
    assertThat(partitions(beat("b", 0, "t"))).containsExactly(1);
    assertThat(partitions(beat("a", 2))).containsExactly(0);
    assertThat(partitions(beat("a", 2))).containsExactly(0);
    assertThat(error("a", 4)).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);
    assertThat(error("a", 1)).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);

    shard.advance(Duration.ofSeconds(30));
    beat("a", 3);
    shard.advance(Duration.ofSeconds(30));
    assertThat(error("b", 3)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    cluster.growTopic("t", 3);
    shard.advance(Duration.ZERO);
    assertThat(partitions(beat("a", 3))).containsExactly(0, 1, 2);
  }

  @Test
  void invalidHeartbeatsWriteNothing() {
    assertThat(error("a", 0)).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(error("", 0, "t")).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(error("x".repeat(37), 0, "t")).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(error("a", -2)).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(error("a", 1)).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    shard.maxBatchBytes = 200;
    assertThat(beat("a", 0, "t").response().errorMessage()).contains("max.message.bytes");
    shard.maxBatchBytes = 10_000;
    shard.budget.limitTo("the budget", 100);
    assertThat(beat("a", 0, "t").response().errorMessage()).contains("the budget is 100");
    assertThat(shard.log()).isEmpty();
  }

  @Test
  void theSizeIsLimitedAndTheIdBelongsToOneKind() {
    cluster.brokerSettings.put("group.share.max.size", "1");
    beat("a", 0, "t");
    assertThat(error("b", 0, "t")).isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
    beat("a", -1);
    assertThat(cluster.heartbeat(ConsumerShard.join("c", "t")).errorCode())
        .isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND.code());
  }

  @Test
  void oneHeartbeatAtATimeCreatesTheStateUntilItHasSucceeded() {
    var first = beat("a", 0, "t");
    assertThat(requireNonNull(first.work()).initializations())
        .isEqualTo(Map.of(cluster.topicId("t"), new StatefulTopics.Listed("t", 2, 2)));
    assertThat(beat("a", 2).work()).isNull();
    assertThat(finish(first, false)).isEmpty();
    var second = beat("a", 2);
    cluster.createTopic("u", 1);
    assertThat(beat("b", 0, "u").work()).isNull();
    StateWork next = finish(second, true).orElseThrow();
    assertThat(next.initializations()).hasSize(2);
    assertThat(shard.ask(new ShareCommand.Finish(next, true))).isEmpty();
    assertThat(beat("a", 2).work()).isNull();
    shard.reload();
    assertThat(beat("a", 3).work()).isNotNull();
  }

  @Test
  void aPartitionThatIsAddedJustBeforeTheLastMemberLeavesGetsItsState() {
    finish(beat("a", 0, "t"), true);
    assertThat(shard.ask(new ShareCommand.ClaimOverdueWork())).isEmpty();
    cluster.growTopic("t", 3);
    shard.advance(Duration.ZERO);
    beat("a", -1);
    StateWork work = shard.ask(new ShareCommand.ClaimOverdueWork()).getFirst();
    assertThat(work.initializeCommands()).hasSize(3);
    assertThat(shard.ask(new ShareCommand.ClaimOverdueWork())).isEmpty();
    assertThat(shard.ask(new ShareCommand.BeginDelete("g", null)).work()).isNull();
    shard.ask(new ShareCommand.Finish(work, false));
    assertThat(shard.ask(new ShareCommand.ClaimOverdueWork())).containsExactly(work);
    shard.ask(new ShareCommand.Finish(work, true));
    assertThat(shard.ask(new ShareCommand.ClaimOverdueWork())).isEmpty();
    assertThat(shard.ask(new ShareCommand.BeginDelete("g", null)).work()).isNotNull();
  }

  @Test
  void anInterruptedDeletionIsFinishedBeforeTheTopicIsAssignedAgain() {
    beat("a", 0, "t");
    assertThat(
            requireNonNull(shard.ask(new ShareCommand.BeginDelete("g", null)).response().refusal())
                .error())
        .isEqualTo(ErrorCode.NON_EMPTY_GROUP);
    beat("a", -1);
    shard.ask(new ShareCommand.BeginDelete("g", null));
    shard.reload();
    var joined = beat("a", 0, "t");
    assertThat(partitions(joined)).isEmpty();
    assertThat(requireNonNull(joined.work()).deletions()).containsOnlyKeys(cluster.topicId("t"));
    finish(joined, true);
    shard.advance(Duration.ZERO);
    var assigned = beat("a", joined.response().memberEpoch());
    assertThat(partitions(assigned)).containsExactly(0, 1);
    assertThat(requireNonNull(assigned.work()).initializations())
        .containsOnlyKeys(cluster.topicId("t"));
  }

  @Test
  void anEmptyGroupStaysAsLongAsItHasState() {
    beat("a", 0, "t");
    beat("a", -1);
    shard.advance(Duration.ofDays(10));
    assertThat(shard.ask(new GroupCommand.Delete("g"))).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
    cluster.deleteTopic("t");
    shard.advance(Duration.ofHours(1));
    assertThat(shard.ask(new GroupCommand.Delete("g"))).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    assertThat(shard.machine().heapBytes()).isZero();
  }

  @Test
  void everyPartitionIsSharedEquallyAndEveryMemberHasWork() {
    for (long seed = 0; seed < 20L * Integer.getInteger("millrace.rounds", 1); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      String topic = "topic-" + seed;
      int count = 1 + random.nextInt(12);
      cluster.createTopic(topic, count);
      for (int step = 0; step < 30; step++) {
        beat("m" + random.nextInt(20), random.nextInt(3) == 0 ? -1 : 0, topic);
        if (MachineParts.of(shard.machine()).groups().find("g") != null) {
          assertBalanced(count, "seed " + seed);
        }
      }
      group().members().keySet().forEach(member -> beat(member, -1));
    }
  }

  private void assertBalanced(int partitions, String seed) {
    Collection<Assignment> targets = group().target().byMember().values();
    int[] members = new int[partitions];
    targets.forEach(
        target ->
            target
                .toMap()
                .values()
                .forEach(each -> each.forEach(partition -> members[partition]++)));
    assertThat(members).as(seed).containsOnly(Math.ceilDiv(targets.size(), partitions));
    int places = Arrays.stream(members).sum();
    assertThat(targets)
        .as(seed)
        .allSatisfy(
            target ->
                assertThat(target.size()).isBetween(1, Math.ceilDiv(places, targets.size()) + 1));
  }
}
