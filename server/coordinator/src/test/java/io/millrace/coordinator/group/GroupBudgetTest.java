package io.millrace.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.Answer;
import io.millrace.coordinator.StateBudget;
import io.millrace.coordinator.TestShard;
import io.millrace.coordinator.group.classic.ClassicShard;
import io.millrace.coordinator.group.consumer.ConsumerShard;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.ConsumerGroupHeartbeatResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.JoinGroupResponse;
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.SyncGroupRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Groups at the limit of their heap.
class GroupBudgetTest {
  private static final long LIMIT = 200_000;
  private static final ErrorCode FULL = ErrorCode.INVALID_COMMIT_OFFSET_SIZE;

  private final ClassicShard cluster = new ClassicShard();
  private final TestShard<GroupMachine> shard = cluster.shard;
  private final StateBudget budget = shard.budget;
  private int fresh;

  @BeforeEach
  void limit() {
    budget.limitTo("group.state.max.bytes", LIMIT);
  }

  private ErrorCode commit(String group, String topic, int partitions, String metadata) {
    var offsets =
        IntStream.range(0, partitions)
            .mapToObj(i -> ClassicShard.offset(i, 7).committedMetadata(metadata).build())
            .toList();
    var request =
        OffsetCommitRequest.builder()
            .groupId(group)
            .topics(
                List.of(
                    OffsetCommitRequest.OffsetCommitRequestTopic.builder()
                        .name(topic)
                        .partitions(offsets)
                        .build()))
            .build();
    return ErrorCode.forCode(
        shard
            .ask(new GroupCommand.Commit(request, (short) 9))
            .topics()
            .getFirst()
            .partitions()
            .getLast()
            .errorCode());
  }

  private ErrorCode commit(String group, int partitions) {
    return commit(group, ClassicShard.TOPIC, partitions, "");
  }

  private ErrorCode joinClassic(String group) {
    Answer<JoinGroupResponse> answer = cluster.join(ClassicShard.joining("").groupId(group), 3);
    return answer.isReady() ? ErrorCode.forCode(shard.result(answer).errorCode()) : ErrorCode.NONE;
  }

  private ConsumerGroupHeartbeatResponse heartbeat(ConsumerGroupHeartbeatRequest.Builder request) {
    return shard.ask(
        new GroupCommand.ConsumerHeartbeat(
            request.build(), new Caller((short) 1, "client", "/host", "id" + ++fresh)));
  }

  private ErrorCode joinConsumer(String group) {
    return ErrorCode.forCode(
        heartbeat(ConsumerShard.join("m" + ++fresh, ClassicShard.TOPIC).groupId(group))
            .errorCode());
  }

  /// Returns the first error.
  private ErrorCode fill(IntFunction<ErrorCode> request) {
    ErrorCode error = ErrorCode.NONE;
    for (int i = 0; error == ErrorCode.NONE; i++) {
      error = request.apply(i);
      assertThat(budget.usedBytes()).isLessThanOrEqualTo(LIMIT);
    }
    assertThat(budget.usedBytes()).isGreaterThan(LIMIT * 3 / 4);
    assertThat(budget.refusals()).isPositive();
    return error;
  }

  @Test
  void fifteenThousandGroupsFitIntoAQuarterOfASmallHeap() {
    budget.limitTo("group.state.max.bytes", 60L << 18);
    cluster.createTopic("events", 10);
    for (int i = 0; i < 15_000; i++) {
      assertThat(commit("job-" + i, "events", 10, "")).isEqualTo(ErrorCode.NONE);
    }
  }

  @Test
  void newGroupsAreRefusedWhileOthersGoOn() {
    commit("old", 1);
    assertThat(fill(i -> commit("job-" + i, 1))).isEqualTo(FULL);
    assertThat(joinClassic("new")).isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
    assertThat(heartbeat(ConsumerShard.join("m", ClassicShard.TOPIC).groupId("new")).errorMessage())
        .contains("group.state.max.bytes");
    assertThat(shard.ask(new GroupCommand.GetStatus("new"))).isEmpty();

    assertThat(commit("old", 4)).isEqualTo(ErrorCode.NONE);
    assertThat(joinClassic("old")).isEqualTo(ErrorCode.NONE);
    long used = budget.usedBytes();
    shard.submit((machine, now) -> machine.makeRoom(now));
    assertThat(budget.usedBytes()).as("committed offsets stay").isEqualTo(used);
    shard.ask(new GroupCommand.Delete("job-0"));
    assertThat(budget.usedBytes()).isLessThan(used);
  }

  @Test
  void oneGroupCannotKeepOthersFromCommitting() {
    commit(ClassicShard.GROUP, 4);
    commit("greedy", 1);
    cluster.createTopic("wide", 500);
    assertThat(fill(i -> commit("greedy", "wide", i + 1, "x".repeat(1_000)))).isEqualTo(FULL);
    assertThat(fill(_ -> joinClassic("greedy"))).isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
    assertThat(commit(ClassicShard.GROUP, ClassicShard.TOPIC, 4, "longer than before"))
        .isEqualTo(ErrorCode.NONE);
    assertThat(cluster.commitInTransaction(7, 1, 6)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void pendingOffsetsHaveTheSameBound() {
    commit(ClassicShard.GROUP, 4);
    assertThat(fill(producer -> cluster.commitInTransaction(producer, 1, 6))).isEqualTo(FULL);
    assertThat(commit(ClassicShard.GROUP, 4)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void groupsGoOnAfterMoreThanTheLimitWasLoaded() {
    commit(ClassicShard.GROUP, 1);
    fill(i -> commit("job-" + i, 1));
    budget.limitTo("group.state.max.bytes", LIMIT / 3);
    shard.reload();
    assertThat(commit("new", 1)).isEqualTo(FULL);
    assertThat(commit(ClassicShard.GROUP, 4)).isEqualTo(ErrorCode.NONE);
    assertThat(cluster.commitInTransaction(7, 1, 6)).isEqualTo(ErrorCode.NONE);
    cluster.stableGroup(2);
    assertThat(cluster.group().state()).isEqualTo("Stable");
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void membersAreBoundedAndGiveEverythingBack(boolean isClassic, boolean inOneGroup) {
    IntFunction<ErrorCode> join =
        i -> {
          String group = inOneGroup ? "one" : "group-" + i;
          return isClassic ? joinClassic(group) : joinConsumer(group);
        };
    assertThat(fill(join)).isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
    shard.advance(Duration.ofMinutes(6));
    assertThat(budget.usedBytes()).isPositive();
    shard.submit((machine, now) -> machine.makeRoom(now));
    assertThat(budget.usedBytes()).isZero();
    assertThat(budget.evictions()).isPositive();
  }

  @Test
  void idsThatNobodyJoinsWithAreBounded() {
    assertThat(
            fill(
                _ -> {
                  ErrorCode error = cluster.joinError(ClassicShard.joining(""));
                  return error == ErrorCode.MEMBER_ID_REQUIRED ? ErrorCode.NONE : error;
                }))
        .isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
    shard.advance(ClassicShard.SESSION);
    assertThat(budget.usedBytes()).isZero();
  }

  @Test
  void anAssignmentThatDoesNotFitIsRefused() {
    String id = cluster.newId();
    cluster.join(ClassicShard.joining(id));
    var assignment =
        SyncGroupRequest.SyncGroupRequestAssignment.builder()
            .memberId(id)
            .assignment(ByteBuffer.allocate((int) LIMIT))
            .build();
    var request = ClassicShard.syncing(id, 1).assignments(List.of(assignment)).build();
    assertThat(shard.ask(new GroupCommand.Sync(request, (short) 5)).errorCode())
        .isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED.code());
    assertThat(budget.usedBytes()).isLessThan(LIMIT / 10);
  }
}
