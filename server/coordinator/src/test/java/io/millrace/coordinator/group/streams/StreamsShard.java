package io.millrace.coordinator.group.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.TestShard;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.group.MachineParts;
import io.millrace.coordinator.group.StreamsCommand;
import io.millrace.coordinator.group.consumer.ConsumerShard;
import io.millrace.coordinator.group.streams.task.MemberTasks;
import io.millrace.coordinator.group.streams.task.TaskAssignment;
import io.millrace.coordinator.group.streams.task.TaskId;
import io.millrace.coordinator.group.streams.topology.StreamsStatus;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.StreamsGroupDescribeResponse;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.Subtopology;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.TaskIds;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.TopicInfo;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A machine with a streams group, whose source topic `t` has four partitions. Assignments are not
/// delayed unless a test says so.
public final class StreamsShard {
  public static final String GROUP = "g";

  /// Reads `t`, and has a store.
  static final Subtopology COUNT =
      reading("0", "t").stateChangelogTopics(List.of(internal("log", 0))).build();

  final ConsumerShard cluster = new ConsumerShard();
  final TestShard<GroupMachine> shard = cluster.shard;

  StreamsShard() {
    set("streams.initial.rebalance.delay.ms", 0);
    set("streams.assignment.interval.ms", 0);
    cluster.createTopics(List.of("t", "log"), 4);
  }

  void set(String groupSetting, Object value) {
    cluster.groupSettings.put(groupSetting, value.toString());
  }

  public static Subtopology.Builder reading(String id, String... topics) {
    return Subtopology.builder().subtopologyId(id).sourceTopics(List.of(topics));
  }

  static TopicInfo internal(String name, int partitions) {
    return TopicInfo.builder().name(name).partitions(partitions).build();
  }

  static StreamsGroupHeartbeatRequest.Topology topology(int epoch, Subtopology... subtopologies) {
    return StreamsGroupHeartbeatRequest.Topology.builder()
        .epoch(epoch)
        .subtopologies(List.of(subtopologies))
        .build();
  }

  /// A heartbeat without changes.
  public static StreamsGroupHeartbeatRequest.Builder beat(String memberId, int epoch) {
    return StreamsGroupHeartbeatRequest.builder()
        .groupId(GROUP)
        .memberId(memberId)
        .memberEpoch(epoch);
  }

  /// A heartbeat that reports tasks.
  public static StreamsGroupHeartbeatRequest.Builder owning(
      String memberId, int epoch, TaskAssignment tasks) {
    return beat(memberId, epoch)
        .activeTasks(ids(tasks.active()))
        .standbyTasks(ids(tasks.standby()))
        .warmupTasks(List.of());
  }

  /// The first heartbeat of a member that has a process of its own.
  public static StreamsGroupHeartbeatRequest.Builder join(
      String memberId, Subtopology... subtopologies) {
    return owning(memberId, 0, TaskAssignment.EMPTY)
        .rebalanceTimeoutMs(10_000)
        .processId("process-" + memberId)
        .topology(subtopologies.length == 0 ? topology(0, COUNT) : topology(0, subtopologies));
  }

  private static List<TaskIds> ids(SortedSet<TaskId> tasks) {
    return TaskId.grouped(
        tasks,
        (id, partitions) -> TaskIds.builder().subtopologyId(id).partitions(partitions).build());
  }

  /// Tasks of subtopology 0, with a digit for each partition.
  static TaskAssignment tasks(String active, String standby) {
    return new TaskAssignment(parse(active), parse(standby));
  }

  private static SortedSet<TaskId> parse(String digits) {
    return new TreeSet<>(digits.chars().mapToObj(digit -> new TaskId("0", digit - '0')).toList());
  }

  HeartbeatResult ask(StreamsGroupHeartbeatRequest.Builder request, int version) {
    return shard.ask(new StreamsCommand.Heartbeat(request.build(), cluster.caller(version)));
  }

  StreamsGroupHeartbeatResponse heartbeat(StreamsGroupHeartbeatRequest.Builder request) {
    return ask(request, 1).response();
  }

  StreamsGroupDescribeResponse.DescribedGroup describe() {
    return shard.ask(new StreamsCommand.Describe(GROUP));
  }

  StreamsGroup group() {
    return Objects.requireNonNull(
        MachineParts.of(shard.machine()).groups().find(GROUP, StreamsGroup.class));
  }

  /// Sends heartbeats for all members, which obey at once, until the group is stable.
  void settle() {
    for (int round = 0; round < 4; round++) {
      for (StreamsMember member : group().members().values()) {
        assertThat(error(heartbeat(owning(member.id(), member.epoch(), member.tasks().assigned()))))
            .isEqualTo(ErrorCode.NONE);
      }
    }
    assertThat(group().state()).isEqualTo("Stable");
  }

  MemberTasks tasksOf(String memberId) {
    return Objects.requireNonNull(group().member(memberId)).tasks();
  }

  static ErrorCode error(StreamsGroupHeartbeatResponse response) {
    return ErrorCode.forCode(response.errorCode());
  }

  /// The tasks in a response; null if it has none.
  static @Nullable TaskAssignment assigned(StreamsGroupHeartbeatResponse response) {
    List<StreamsGroupHeartbeatResponse.TaskIds> active = response.activeTasks();
    return active == null
        ? null
        : new TaskAssignment(flat(active), flat(Objects.requireNonNull(response.standbyTasks())));
  }

  private static SortedSet<TaskId> flat(List<StreamsGroupHeartbeatResponse.TaskIds> ids) {
    return TaskId.flattened(ids, each -> each.subtopologyId(), each -> each.partitions());
  }

  static List<StreamsStatus> statuses(StreamsGroupHeartbeatResponse response) {
    return Objects.requireNonNull(response.status(), response::toString).stream()
        .flatMap(
            status ->
                Stream.of(StreamsStatus.values())
                    .filter(each -> each.code() == status.statusCode()))
        .toList();
  }
}
