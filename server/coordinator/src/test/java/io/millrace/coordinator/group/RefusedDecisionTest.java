package io.millrace.coordinator.group;

import static io.millrace.coordinator.group.classic.ClassicShard.GROUP;
import static io.millrace.coordinator.group.classic.ClassicShard.joining;
import static io.millrace.coordinator.group.classic.ClassicShard.leaving;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.Answer;
import io.millrace.coordinator.TestShard;
import io.millrace.coordinator.group.classic.ClassicShard;
import io.millrace.coordinator.group.consumer.ConsumerGroup;
import io.millrace.coordinator.group.consumer.ConsumerShard;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.LeaveGroupRequest;
import io.millrace.protocol.message.SyncGroupRequest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Commands whose records do not fit into the log change nothing, or do without the records.
class RefusedDecisionTest {
  @FunctionalInterface
  private interface Asked {
    Answer<?> of(TestShard<GroupMachine> shard);
  }

  @Test
  void aClassicGroupGoesOnWhateverIsRefused() {
    Map<String, Asked> commands = new LinkedHashMap<>();
    Caller caller = new Caller((short) 5, "client", "/127.0.0.1", "fresh");
    commands.put(
        "an upgrade",
        shard ->
            shard.submit(
                new GroupCommand.ConsumerHeartbeat(
                    ConsumerShard.join("new", "t").build(), caller)));
    commands.put(
        "a commit",
        shard ->
            shard.submit(
                new GroupCommand.Commit(
                    ClassicShard.committing("other", 0, 1).build(), (short) 9)));
    commands.put("a deletion", shard -> shard.submit(new GroupCommand.Delete("kept")));
    commands.put(
        "a join", shard -> shard.submit(new GroupCommand.Join(joining("").build(), caller)));
    commands.forEach(
        (name, command) -> {
          ClassicShard group = new ClassicShard();
          group.commit(ClassicShard.committing("kept", 0, 1));
          String member = group.stableGroup(1).getFirst();
          List<Object> before = List.copyOf(group.shard.machine().hardState());
          String state = before.toString();
          group.shard.maxBatchBytes = 1;
          command.of(group.shard);
          assertThat(group.shard.machine().hardState().toString()).as(name).isEqualTo(state);
          assertThat(group.heartbeat(member, 1)).as(name).isEqualTo(ErrorCode.NONE);
          group.shard.advance(ClassicShard.SESSION);
          assertThat(group.heartbeat(member, 1)).as(name).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        });
  }

  @Test
  void theLastMemberLeavesAlthoughItCannotBeWritten() {
    ClassicShard group = new ClassicShard();
    String member = group.stableGroup(1).getFirst();
    group.shard.maxBatchBytes = 1;
    LeaveGroupRequest leave =
        LeaveGroupRequest.builder().groupId(GROUP).members(List.of(leaving(member, null))).build();
    assertThat(group.shard.error(group.shard.submit(new GroupCommand.Leave(leave))))
        .isEqualTo(ErrorCode.NONE);
    assertThat(group.group().state()).isEqualTo("Empty");
    group.shard.reload();
    assertThat(group.group().state()).isEqualTo("Stable");
    group.shard.advance(ClassicShard.SESSION);
    assertThat(group.group().state()).isEqualTo("Empty");
  }

  @Test
  void anAssignmentThatDoesNotFitIsAskedForAgain() {
    ClassicShard group = new ClassicShard();
    String member = group.newId();
    group.joinNow(joining(member));
    group.shard.maxBatchBytes = 1;
    SyncGroupRequest.Builder sync = ClassicShard.syncing(member, 1);
    assertThat(group.syncError(sync)).isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
    group.shard.maxBatchBytes = 100_000;
    Answer<?> joined = group.join(joining(member));
    assertThat(joined.isReady()).isTrue();
    assertThat(group.syncError(ClassicShard.syncing(member, 2))).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aConsumerGroupGoesOnAndItsSilentMembersAreRemovedOnceThatFits() {
    ConsumerShard cluster = new ConsumerShard();
    cluster.createTopic("t", 4);
    int epoch = cluster.heartbeat(ConsumerShard.join("a", "t")).memberEpoch();
    cluster.shard.advance(Duration.ofSeconds(2));
    Map<String, Asked> commands = new LinkedHashMap<>();
    Caller caller = cluster.caller(5);
    commands.put(
        "a join",
        shard ->
            shard.submit(
                new GroupCommand.ConsumerHeartbeat(ConsumerShard.join("b", "t").build(), caller)));
    commands.put(
        "a leave",
        shard ->
            shard.submit(
                new GroupCommand.ConsumerHeartbeat(ConsumerShard.beat("a", -1).build(), caller)));
    commands.put(
        "a subscription",
        shard ->
            shard.submit(
                new GroupCommand.ConsumerHeartbeat(
                    ConsumerShard.beat("a", epoch).subscribedTopicNames(List.of("u")).build(),
                    caller)));
    commands.put(
        "a classic member",
        shard ->
            shard.submit(
                new GroupCommand.Join(joining("x").groupId(ConsumerShard.GROUP).build(), caller)));
    List<String> timers = cluster.shard.timers();
    ConsumerGroup group = cluster.group();
    cluster.shard.maxBatchBytes = 1;
    commands.forEach(
        (name, command) -> {
          command.of(cluster.shard);
          assertThat(cluster.shard.timers()).as(name).isEqualTo(timers);
          assertThat(cluster.group()).as(name).isEqualTo(group);
        });
    cluster.shard.advance(Duration.ofSeconds(60));
    assertThat(cluster.group().members()).containsOnlyKeys("a");
    cluster.shard.maxBatchBytes = 100_000;
    cluster.shard.advance(Duration.ofSeconds(11));
    assertThat(cluster.group().members()).isEmpty();
  }
}
