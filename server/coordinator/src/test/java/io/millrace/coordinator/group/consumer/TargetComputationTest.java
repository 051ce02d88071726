package io.millrace.coordinator.group.consumer;

import static io.millrace.coordinator.group.consumer.ConsumerShard.GROUP;
import static io.millrace.coordinator.group.consumer.ConsumerShard.beat;
import static io.millrace.coordinator.group.consumer.ConsumerShard.error;
import static io.millrace.coordinator.group.consumer.ConsumerShard.join;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.group.GroupCommand;
import io.millrace.coordinator.group.MachineParts;
import io.millrace.coordinator.group.classic.ClassicShard;
import io.millrace.coordinator.group.context.Group;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ConsumerGroupHeartbeatResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.JoinGroupRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A group whose target assignment takes long to compute changes while a task computes it. The test
/// says when the task is done.
class TargetComputationTest {
  private final ConsumerShard cluster = new ConsumerShard();

  /// Two members, in epochs 2 and 3. The task computes the target of epoch 3.
  @BeforeEach
  void beginAComputation() {
    cluster.createTopic("t", 4);
    cluster.heartbeat(join("a", "t"));
    pass(1_000);
    cluster.maxCommandSteps = 0;
    cluster.shard.holdsComputations = true;
    cluster.heartbeat(join("b", "t").instanceId("i"));
    assertThat(cluster.shard.computationCount()).isOne();
  }

  private void pass(int ms) {
    cluster.shard.advance(Duration.ofMillis(ms));
  }

  /// Finishes the running computation. Another one may follow.
  private void finish() {
    assertThat(cluster.shard.computationCount()).isOne();
    cluster.shard.finishComputations();
  }

  private int targetEpoch() {
    return cluster.group().target().epoch();
  }

  private int targetSize(String member) {
    return cluster.targetOf(member).size();
  }

  @Test
  void membersGoOnWithTheLastTarget() {
    ConsumerGroupHeartbeatResponse waiting = cluster.heartbeat(beat("b", 2).instanceId("i"));
    assertThat(waiting.memberEpoch()).isEqualTo(2);
    assertThat(waiting.heartbeatIntervalMs()).isEqualTo(500);
    assertThat(cluster.heartbeat(beat("a", 2)).assignment()).isNull();
    assertThat(cluster.group().state()).isEqualTo("Assigning");
    finish();
    assertThat(cluster.shard.computationCount()).isZero();
    assertThat(cluster.assigned(cluster.heartbeat(beat("a", 2)), "t")).containsExactly(0, 1);
    assertThat(cluster.heartbeat(beat("b", 2).instanceId("i")).memberEpoch()).isEqualTo(3);
  }

  @Test
  void aTargetForAnOldEpochGivesWayToTheNewest() {
    cluster.heartbeat(join("c", "t"));
    cluster.heartbeat(join("d", "t"));
    finish();
    assertThat(targetEpoch()).isEqualTo(2);
    finish();
    assertThat(targetEpoch()).isEqualTo(5);
    assertThat(targetSize("d")).isOne();
    assertThat(cluster.shard.computationCount()).isZero();
  }

  @Test
  void aGroupThatNeverRestsGetsTargetsAllTheSame() {
    cluster.heartbeat(join("c", "t"));
    finish();
    cluster.heartbeat(beat("c", -1));
    cluster.heartbeat(join("d", "t"));
    finish();
    assertThat(targetEpoch()).isEqualTo(4);
    assertThat(cluster.group().target().byMember()).containsOnlyKeys("a", "b");
    // The next target waits for the assignment interval.
    assertThat(cluster.shard.computationCount()).isZero();
    pass(1_000);
    finish();
    assertThat(targetEpoch()).isEqualTo(cluster.group().epoch());
    assertThat(targetSize("a") + targetSize("b") + targetSize("d")).isEqualTo(4);
  }

  @Test
  void aStaticMemberThatWasReplacedLeavesItsTargetToItsSuccessor() {
    cluster.heartbeat(beat("b", -2).instanceId("i"));
    cluster.heartbeat(join("b2", "t").instanceId("i"));
    assertThat(cluster.group().epoch()).isEqualTo(3);
    finish();
    assertThat(targetEpoch()).isEqualTo(3);
    assertThat(cluster.group().target().byMember()).containsOnlyKeys("a", "b2");
    assertThat(targetSize("b2")).isEqualTo(2);
  }

  @Test
  void aMemberThatHasLeftGetsNothing() {
    cluster.heartbeat(beat("b", -1));
    finish();
    finish();
    assertThat(targetEpoch()).isEqualTo(4);
    assertThat(cluster.group().target().byMember()).containsOnlyKeys("a");
    assertThat(targetSize("a")).isEqualTo(4);
  }

  @Test
  void aTopicThatWasDeletedIsReadByNobody() {
    Uuid deleted = cluster.topicId("t");
    cluster.deleteTopic("t");
    finish();
    assertThat(targetEpoch()).isEqualTo(3);
    cluster.heartbeat(beat("b", 2).instanceId("i"));
    cluster.heartbeat(beat("a", 2).topicPartitions(List.of()));
    assertThat(cluster.group().index().ownerOf(deleted, 0)).isNull();
    assertThat(cluster.group().index().ownerOf(deleted, 3)).isNull();
    pass(1_000);
    assertThat(targetEpoch()).isEqualTo(4);
    assertThat(cluster.targetOf("a").isEmpty()).isTrue();
  }

  @Test
  void theNextCoordinatorComputesTheTargetItself() {
    cluster.shard.reload();
    assertThat(cluster.shard.computationCount()).isZero();
    pass(1_000);
    finish();
    assertThat(targetEpoch()).isEqualTo(3);
    assertThat(targetSize("b")).isEqualTo(2);
  }

  @Test
  void aGroupWithoutMembersNeedsNoTarget() {
    cluster.heartbeat(beat("a", -1));
    cluster.heartbeat(beat("b", -1));
    int written = cluster.shard.log().size();
    finish();
    assertThat(cluster.shard.log()).hasSize(written);
    assertThat(cluster.shard.computationCount()).isZero();
    assertThat(cluster.group().state()).isEqualTo("Empty");
  }

  @Test
  void whoComesToAGroupThatWasEmptyGetsATargetOfItsOwn() {
    cluster.heartbeat(beat("a", -1));
    cluster.heartbeat(beat("b", -1));
    ConsumerGroupHeartbeatResponse joined = cluster.heartbeat(join("c", "t"));
    assertThat(joined.memberEpoch()).isEqualTo(5);
    finish();
    finish();
    assertThat(cluster.assigned(cluster.heartbeat(beat("c", 5)), "t")).containsExactly(0, 1, 2, 3);
  }

  @Test
  void aGroupThatWasDeletedLeavesNothingToOneOfItsName() {
    cluster.heartbeat(beat("a", -1));
    cluster.heartbeat(beat("b", -1));
    assertThat(cluster.shard.ask(new GroupCommand.Delete(GROUP))).isEqualTo(ErrorCode.NONE);
    cluster.heartbeat(join("x", "t"));
    pass(1_000);
    cluster.heartbeat(join("a", "t"));
    assertThat(cluster.group().epoch()).isEqualTo(3);
    // The tasks of both groups end, the one of the deleted group first.
    assertThat(cluster.shard.computationCount()).isEqualTo(2);
    cluster.shard.finishComputations();
    assertThat(targetEpoch()).isEqualTo(3);
    assertThat(cluster.group().target().byMember()).containsOnlyKeys("a", "x");
    assertThat(targetSize("x")).isEqualTo(2);
  }

  @Test
  void aGroupThatIsClassicByNowStaysAsItIs() {
    cluster.heartbeat(beat("a", -1));
    cluster.heartbeat(beat("b", -1));
    JoinGroupRequest request = ClassicShard.joining("").groupId(GROUP).groupInstanceId("i").build();
    cluster.shard.submit(new GroupCommand.Join(request, cluster.caller(5)));
    int written = cluster.shard.log().size();
    finish();
    assertThat(cluster.shard.log()).hasSize(written);
    Group group = MachineParts.of(cluster.shard.machine()).groups().find(GROUP);
    assertThat(group).isNotNull().extracting(Group::type).isEqualTo("classic");
  }

  @Test
  void aMemberWhoseTargetIsTooLargeIsToldWithItsNextHeartbeat() {
    cluster.createTopic("wide", 20_000);
    cluster.shard.maxBatchBytes = 100_000;
    cluster.heartbeat(join("c", "wide"));
    finish();
    finish();
    ConsumerGroupHeartbeatResponse refused = cluster.heartbeat(beat("c", 2));
    assertThat(error(refused)).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(refused.errorMessage()).contains("20000 partitions");
    assertThat(cluster.heartbeat(beat("b", 2).instanceId("i")).memberEpoch()).isEqualTo(4);
    assertThat(cluster.shard.refusals()).isZero();
  }
}
