package io.millrace.coordinator.group.streams;

import static io.millrace.coordinator.group.streams.StreamsShard.COUNT;
import static io.millrace.coordinator.group.streams.StreamsShard.GROUP;
import static io.millrace.coordinator.group.streams.StreamsShard.assigned;
import static io.millrace.coordinator.group.streams.StreamsShard.beat;
import static io.millrace.coordinator.group.streams.StreamsShard.error;
import static io.millrace.coordinator.group.streams.StreamsShard.join;
import static io.millrace.coordinator.group.streams.StreamsShard.owning;
import static io.millrace.coordinator.group.streams.StreamsShard.reading;
import static io.millrace.coordinator.group.streams.StreamsShard.statuses;
import static io.millrace.coordinator.group.streams.StreamsShard.tasks;
import static io.millrace.coordinator.group.streams.StreamsShard.topology;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.TestShard;
import io.millrace.coordinator.group.GroupCommand;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.group.context.Rebalances;
import io.millrace.coordinator.group.context.Rebalances.Cause;
import io.millrace.coordinator.group.streams.task.TaskAssignment;
import io.millrace.coordinator.group.streams.topology.StreamsStatus;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.StreamsGroupDescribeResponse;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.KeyValue;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.TaskIds;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.TaskOffset;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Members of streams groups join, get tasks, and leave.
final class StreamsHeartbeatTest {
  private final StreamsShard streams = new StreamsShard();
  private final TestShard<GroupMachine> shard = streams.shard;

  private StreamsGroupHeartbeatResponse send(StreamsGroupHeartbeatRequest.Builder request) {
    return streams.heartbeat(request);
  }

  @Test
  void aTaskMovesOnlyAfterItsOwnerHasGivenItUp() {
    StreamsGroupHeartbeatResponse first = send(join("a"));
    assertThat(first.memberEpoch()).isEqualTo(2);
    assertThat(assigned(first)).isEqualTo(tasks("0123", ""));
    assertThat(first.heartbeatIntervalMs()).isEqualTo(5_000);
    assertThat(statuses(first)).isEmpty();

    StreamsGroupHeartbeatResponse second = send(join("b"));
    assertThat(assigned(second)).isEqualTo(TaskAssignment.EMPTY);
    assertThat(second.heartbeatIntervalMs()).as("it waits for tasks").isEqualTo(500);
    assertThat(assigned(send(beat("a", 2)))).isEqualTo(tasks("01", ""));
    assertThat(assigned(send(beat("b", 3)))).isNull();
    assertThat(streams.describe().groupState()).isEqualTo("Reconciling");

    assertThat(send(owning("a", 2, tasks("01", ""))).memberEpoch()).isEqualTo(3);
    assertThat(assigned(send(beat("b", 3)))).isEqualTo(tasks("23", ""));
    assertThat(streams.describe().groupState()).isEqualTo("Stable");

    int written = shard.log().size();
    send(beat("a", 3));
    assertThat(shard.log()).as("a stable group writes nothing").hasSize(written);
  }

  @Test
  void standbyTasksFollowTheSettingAndTakeOver() {
    send(join("a"));
    send(join("b"));
    streams.settle();
    streams.set("streams.num.standby.replicas", 2);
    streams.settle();
    assertThat(streams.tasksOf("a").assigned()).isEqualTo(tasks("01", "23"));
    assertThat(streams.tasksOf("b").assigned()).isEqualTo(tasks("23", "01"));

    assertThat(send(beat("a", -1)).memberEpoch()).isEqualTo(-1);
    assertThat(assigned(send(beat("b", 4)))).isEqualTo(tasks("0123", ""));
  }

  @Test
  void theFirstAssignmentWaitsForMoreMembers() {
    streams.set("streams.initial.rebalance.delay.ms", 3_000);
    StreamsGroupHeartbeatResponse first = send(join("a"));
    assertThat(first.memberEpoch()).isEqualTo(1);
    assertThat(statuses(first)).containsExactly(StreamsStatus.ASSIGNMENT_DELAYED);
    shard.advance(Duration.ofMillis(2_999));
    assertThat(assigned(send(join("b")))).isEqualTo(TaskAssignment.EMPTY);
    assertThat(streams.describe().groupState()).isEqualTo("Assigning");
    shard.advance(Duration.ofMillis(1));
    assertThat(assigned(send(beat("a", 1)))).isEqualTo(tasks("02", ""));
    assertThat(assigned(send(beat("b", 1)))).isEqualTo(tasks("13", ""));
  }

  @Test
  void assignmentsKeepTheirInterval() {
    streams.set("streams.assignment.interval.ms", 1_000);
    send(join("a"));
    assertThat(statuses(send(join("b")))).containsExactly(StreamsStatus.ASSIGNMENT_DELAYED);
    shard.advance(Duration.ofMillis(999));
    assertThat(streams.describe().assignmentEpoch()).isEqualTo(2);
    shard.advance(Duration.ofMillis(1));
    assertThat(streams.describe().assignmentEpoch()).isEqualTo(3);
  }

  @Test
  void aLargeAssignmentIsComputedInATask() {
    streams.cluster.maxCommandSteps = 0;
    assertThat(statuses(send(join("a")))).containsExactly(StreamsStatus.ASSIGNMENT_DELAYED);
    send(join("b"));
    assertThat(shard.computationCount()).isEqualTo(1);
    shard.finishComputations();
    assertThat(shard.computationCount()).as("a stale result is computed again").isEqualTo(1);
    shard.finishComputations();
    assertThat(assigned(send(beat("a", 1)))).as("no task moves twice").isEqualTo(tasks("02", ""));
    streams.settle();
    assertThat(streams.tasksOf("b").assigned()).isEqualTo(tasks("13", ""));
  }

  @Test
  void responsesCarryTheSettingsOfTheGroup() {
    streams.set("streams.heartbeat.interval.ms", 7_000);
    streams.set("streams.task.offset.interval.ms", 20_000);
    streams.set("streams.acceptable.recovery.lag", 5);
    streams.set("streams.rack.aware.assignment.tags", "zone,cell");
    KeyValue zone = KeyValue.builder().key("zone").value("1").build();
    StreamsGroupHeartbeatResponse response = send(join("a").clientTags(List.of(zone)));
    assertThat(response.heartbeatIntervalMs()).isEqualTo(7_000);
    assertThat(response.taskOffsetIntervalMs()).isEqualTo(20_000);
    assertThat(response.acceptableRecoveryLag()).isEqualTo(5);
    assertThat(statuses(response)).containsExactly(StreamsStatus.MISSING_CLIENT_TAGS);
    assertThat(response.toString()).contains("[cell]");
    assertThat(statuses(streams.ask(beat("a", 2), 0).response())).as("version 0").isEmpty();
  }

  @Test
  void membersThatMissATimeoutAreRemovedAlsoByANewCoordinator() {
    streams.set("streams.session.timeout.ms", 50_000);
    send(join("a"));
    send(join("b"));
    send(beat("a", 2));
    shard.reload();
    shard.advance(Duration.ofSeconds(10));
    assertThat(error(send(beat("a", 2)))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    shard.advance(Duration.ofMillis(39_999));
    assertThat(streams.group().size()).isEqualTo(1);
    shard.advance(Duration.ofMillis(1));
    assertThat(streams.describe().groupState()).isEqualTo("Empty");
    Rebalances.History history =
        shard.ask(new GroupCommand.GetStatus(GROUP)).orElseThrow().history();
    assertThat(history.departures())
        .extracting(Rebalances.Departure::cause)
        .containsExactly(Cause.REBALANCE_TIMEOUT, Cause.SESSION_TIMEOUT);
    assertThat(history.counts())
        .isEqualTo(Map.of(Cause.REBALANCE_TIMEOUT, 1L, Cause.SESSION_TIMEOUT, 1L));
  }

  @Test
  void aLostResponseIsRepeatedAndOtherEpochsAreFenced() {
    send(join("a"));
    send(join("b"));
    send(beat("a", 2));
    assertThat(assigned(send(owning("a", 2, tasks("0123", ""))))).isEqualTo(tasks("01", ""));
    send(owning("a", 2, tasks("01", "")));
    assertThat(send(owning("a", 2, tasks("01", ""))).memberEpoch()).isEqualTo(3);
    for (var request :
        List.of(
            beat("a", 2),
            beat("a", 4),
            owning("a", 1, tasks("01", "")),
            owning("a", 2, tasks("012", "")))) {
      assertThat(error(send(request))).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);
    }
  }

  @Test
  void aStaticMemberRestartsWithoutARebalance() {
    send(join("a").instanceId("i"));
    assertThat(error(send(join("a").instanceId("i")))).as("a retry").isEqualTo(ErrorCode.NONE);
    assertThat(error(send(join("b").instanceId("i")))).isEqualTo(ErrorCode.UNRELEASED_INSTANCE_ID);
    assertThat(send(beat("a", -2).instanceId("i")).memberEpoch()).isEqualTo(-2);

    StreamsGroupHeartbeatResponse back = send(join("b").instanceId("i").processId("process-a"));
    assertThat(back.memberEpoch()).isEqualTo(2);
    assertThat(assigned(back)).isEqualTo(tasks("0123", ""));
    assertThat(streams.group().members()).containsOnlyKeys("b");
    assertThat(error(send(beat("a", 2).instanceId("i")))).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
    assertThat(error(send(beat("a", -1).instanceId("i")))).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
    assertThat(error(send(beat("b", 2).instanceId("j")))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void aShutdownReachesAllMembersAndEndsWithTheLast() {
    send(join("a"));
    send(join("b").instanceId("i"));
    send(beat("a", -1).shutdownApplication(true));
    assertThat(statuses(send(beat("b", 3)))).containsExactly(StreamsStatus.SHUTDOWN_APPLICATION);
    send(beat("b", -2).instanceId("i").shutdownApplication(true));
    assertThat(statuses(send(join("c").instanceId("i")))).isEmpty();
  }

  private static StreamsGroupHeartbeatRequest.Builder joinAt(String memberId, int port) {
    return join(memberId, reading("0", "t", "small").build())
        .endpointInformationEpoch(-1)
        .userEndpoint(StreamsGroupHeartbeatRequest.Endpoint.builder().host("h").port(port).build());
  }

  private static List<String> endpoints(StreamsGroupHeartbeatResponse response) {
    return Objects.requireNonNull(response.partitionsByUserEndpoint()).stream()
        .map(
            each ->
                each.userEndpoint().port()
                    + " "
                    + each.activePartitions().stream()
                        .map(topic -> topic.topic() + topic.partitions())
                        .toList())
        .toList();
  }

  @Test
  void endpointsAreSentWheneverTheyChange() {
    streams.cluster.createTopic("small", 1);
    int known = send(joinAt("a", 1)).endpointInformationEpoch();
    send(joinAt("b", 2));
    streams.settle();
    StreamsGroupHeartbeatResponse both = send(beat("a", 3).endpointInformationEpoch(known));
    assertThat(endpoints(both)).containsExactly("1 [small[0], t[0, 1]]", "2 [t[2, 3]]");

    known = both.endpointInformationEpoch();
    shard.reload();
    assertThat(send(beat("a", 3).endpointInformationEpoch(known)).partitionsByUserEndpoint())
        .isNull();
    send(beat("b", -1));
    assertThat(endpoints(send(beat("a", 3).endpointInformationEpoch(known))))
        .containsExactly("1 [small[0], t[0, 1, 2, 3]]");
  }

  private static TaskOffset offset(int partition, long offset) {
    return TaskOffset.builder().subtopologyId("0").partition(partition).offset(offset).build();
  }

  @Test
  void aRestartedProcessGetsTheTasksWhoseStateItHas() {
    send(join("a"));
    send(
        join("b")
            .taskOffsets(List.of(offset(0, 7), offset(2, 8)))
            .taskEndOffsets(List.of(offset(0, 9))));
    streams.settle();
    assertThat(streams.tasksOf("b").assigned()).isEqualTo(tasks("02", ""));
    StreamsGroupDescribeResponse.Member described = streams.describe().members().getLast();
    assertThat(described.taskOffsets()).extracting(each -> each.offset()).containsExactly(7L, 8L);
    assertThat(described.taskEndOffsets()).extracting(each -> each.offset()).containsExactly(9L);
  }

  @Test
  void invalidRequestsChangeNothing() {
    send(join("a"));
    int written = shard.log().size();
    KeyValue tag = KeyValue.builder().key("k").value("v").build();
    List<Integer> many = Collections.nCopies(RequestChecks.MAX_REPORTED + 1, 0);
    for (var request :
        List.of(
            join(" "),
            join("b").groupId(""),
            join("b").instanceId(""),
            join("b").rackId(""),
            join("b").rebalanceTimeoutMs(-1),
            join("b").topology(null),
            join("b").activeTasks(null).standbyTasks(null).warmupTasks(null),
            join("b").activeTasks(owning("b", 0, tasks("1", "")).build().activeTasks()),
            join("b", reading("0", "t").sourceTopicRegex(List.of("t.*")).build()),
            join("b", reading("0", "log").build()),
            join("b").topology(topology(1, COUNT)),
            join("b").clientTags(List.of(tag, tag)),
            join("b")
                .clientTags(
                    IntStream.range(0, 30_000)
                        .mapToObj(i -> tag.toBuilder().key("key-" + i).build())
                        .toList()),
            join("b").taskOffsets(List.of(offset(1, 1), offset(1, 2))),
            beat("a", -2),
            beat("a", -3),
            beat("a", 2).topology(topology(0, COUNT)),
            beat("a", 2).activeTasks(List.of()),
            owning("a", 2, tasks("4", "")),
            owning("a", 2, tasks("", "4")),
            owning("a", 2, tasks("", ""))
                .activeTasks(
                    List.of(TaskIds.builder().subtopologyId("0").partitions(many).build())))) {
      StreamsGroupHeartbeatResponse response = send(request);
      assertThat(error(response)).as(response.toString()).isEqualTo(ErrorCode.INVALID_REQUEST);
    }
    assertThat(error(send(beat("a", 2).groupId("other")))).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    assertThat(error(send(beat("b", -1)))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(shard.log()).hasSize(written);
  }

  @Test
  void aMemberWithAnOlderTopologyIsToldSo() {
    send(join("a").topology(topology(1, COUNT)));
    assertThat(statuses(send(join("b", reading("0", "t").build()))))
        .containsExactly(StreamsStatus.STALE_TOPOLOGY);
  }

  @Test
  void theProtocolCanBeSwitchedOff() {
    streams.cluster.brokerSettings.put("group.coordinator.rebalance.protocols", "classic,consumer");
    assertThat(error(send(join("a")))).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
    assertThat(streams.describe().errorCode()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
  }

  @Test
  void aFullGroupAdmitsOnlyItsMembers() {
    streams.cluster.brokerSettings.put("group.streams.max.size", "1");
    send(join("a").instanceId("i"));
    assertThat(error(send(join("b")))).isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
    send(beat("a", -2).instanceId("i"));
    assertThat(error(send(join("b").instanceId("i")))).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void theBudgetLimitsGroupsTasksAndOffsets() {
    shard.budget.limitTo("group.state.max.bytes", 100_000);
    streams.cluster.createTopic("wide", 2_000);
    assertThat(error(send(join("a", reading("0", "wide").build()))))
        .isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
    assertThat(
            error(
                send(
                    join("a")
                        .taskOffsets(
                            IntStream.range(0, 2_000).mapToObj(i -> offset(i, 1)).toList()))))
        .isEqualTo(ErrorCode.GROUP_MAX_SIZE_REACHED);
    assertThat(shard.log()).isEmpty();

    int admitted = 0;
    while (error(send(join("a").groupId("g" + admitted).taskOffsets(List.of(offset(0, 1)))))
        == ErrorCode.NONE) {
      assertThat(++admitted).isLessThan(100);
    }
    assertThat(shard.budget.refusals()).isEqualTo(3);
    assertThat(error(send(beat("a", 2).groupId("g0")))).isEqualTo(ErrorCode.NONE);
    for (int i = 0; i < admitted; i++) {
      send(beat("a", -1).groupId("g" + i));
      shard.ask(new GroupCommand.Delete("g" + i));
    }
    assertThat(shard.budget.usedBytes()).isZero();
    assertThat(shard.timers()).noneMatch(name -> name.startsWith("streams"));
  }
}
