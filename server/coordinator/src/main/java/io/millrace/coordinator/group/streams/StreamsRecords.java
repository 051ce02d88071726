package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.record.StreamsGroupCurrentMemberAssignmentKey;
import io.millrace.coordinator.group.record.StreamsGroupCurrentMemberAssignmentValue;
import io.millrace.coordinator.group.record.StreamsGroupCurrentMemberAssignmentValue.TaskIds;
import io.millrace.coordinator.group.record.StreamsGroupMemberMetadataKey;
import io.millrace.coordinator.group.record.StreamsGroupMetadataKey;
import io.millrace.coordinator.group.record.StreamsGroupMetadataValue;
import io.millrace.coordinator.group.record.StreamsGroupTargetAssignmentMemberKey;
import io.millrace.coordinator.group.record.StreamsGroupTargetAssignmentMemberValue;
import io.millrace.coordinator.group.record.StreamsGroupTargetAssignmentMetadataKey;
import io.millrace.coordinator.group.record.StreamsGroupTargetAssignmentMetadataValue;
import io.millrace.coordinator.group.record.StreamsGroupTopologyKey;
import io.millrace.coordinator.group.streams.task.MemberTasks;
import io.millrace.coordinator.group.streams.task.TaskAssignment;
import io.millrace.coordinator.group.streams.task.TaskId;
import io.millrace.coordinator.group.streams.topology.Topology;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The records of streams groups, as Kafka 4.4 writes them. A warm-up task in a record is read as a
/// standby task, which is how clients run it.
final class StreamsRecords {
  private StreamsRecords() {}

  static StateRecord epoch(String group, StreamsGroupMetadataValue metadata) {
    return StateRecord.of(epochKey(group), metadata, 0);
  }

  static StateRecord topology(String group, Topology topology) {
    return StateRecord.of(topologyKey(group), topology.value(), 0);
  }

  static StateRecord member(String group, StreamsMember member) {
    return StateRecord.of(memberKey(group, member.id()), member.metadata(), 0);
  }

  static StateRecord targetEpoch(String group, int epoch, long computedMs) {
    return StateRecord.of(
        targetEpochKey(group),
        StreamsGroupTargetAssignmentMetadataValue.builder()
            .assignmentEpoch(epoch)
            .assignmentTimestamp(computedMs)
            .build(),
        0);
  }

  static StateRecord target(String group, String member, TaskAssignment target) {
    return StateRecord.of(
        targetKey(group, member),
        StreamsGroupTargetAssignmentMemberValue.builder()
            .activeTasks(targetIds(target.active()))
            .standbyTasks(targetIds(target.standby()))
            .build(),
        0);
  }

  private static List<StreamsGroupTargetAssignmentMemberValue.TaskIds> targetIds(
      SortedSet<TaskId> tasks) {
    return TaskId.grouped(
        tasks,
        (subtopology, partitions) ->
            StreamsGroupTargetAssignmentMemberValue.TaskIds.builder()
                .subtopologyId(subtopology)
                .partitions(partitions)
                .build());
  }

  /// Reads a record that [#target] has written.
  static TaskAssignment targetOf(StreamsGroupTargetAssignmentMemberValue value) {
    SortedSet<TaskId> standby = inTarget(value.standbyTasks());
    standby.addAll(inTarget(value.warmupTasks()));
    return new TaskAssignment(inTarget(value.activeTasks()), standby);
  }

  private static SortedSet<TaskId> inTarget(
      List<StreamsGroupTargetAssignmentMemberValue.TaskIds> ids) {
    return TaskId.flattened(ids, each -> each.subtopologyId(), each -> each.partitions());
  }

  static StateRecord current(String group, String member, MemberTasks tasks) {
    return StateRecord.of(
        currentKey(group, member),
        StreamsGroupCurrentMemberAssignmentValue.builder()
            .memberEpoch(tasks.epoch())
            .previousMemberEpoch(tasks.previousEpoch())
            .state(tasks.state().code())
            .activeTasks(currentIds(tasks.assigned().active(), tasks.activeSince()))
            .standbyTasks(currentIds(tasks.assigned().standby(), null))
            .activeTasksPendingRevocation(currentIds(tasks.revoked().active(), tasks.activeSince()))
            .standbyTasksPendingRevocation(currentIds(tasks.revoked().standby(), null))
            .build(),
        0);
  }

  /// @param epochs null for standby tasks, which have none
  private static List<TaskIds> currentIds(
      SortedSet<TaskId> tasks, @Nullable Map<TaskId, Integer> epochs) {
    return TaskId.grouped(
        tasks,
        (subtopology, partitions) ->
            TaskIds.builder()
                .subtopologyId(subtopology)
                .partitions(partitions)
                .assignmentEpochs(
                    epochs == null
                        ? List.of()
                        : partitions.stream()
                            .map(each -> epochs.getOrDefault(new TaskId(subtopology, each), 0))
                            .toList())
                .build());
  }

  /// Reads a record that [#current] has written. Where it has no epochs for its tasks, as in Kafka
  /// 4.1, they get the member's epoch.
  static MemberTasks tasksOf(StreamsGroupCurrentMemberAssignmentValue value) {
    TreeMap<TaskId, Integer> since = new TreeMap<>();
    for (List<TaskIds> active :
        List.of(value.activeTasks(), value.activeTasksPendingRevocation())) {
      for (TaskIds ids : active) {
        List<Integer> epochs = ids.assignmentEpochs();
        for (int i = 0; i < ids.partitions().size(); i++) {
          since.put(
              new TaskId(ids.subtopologyId(), ids.partitions().get(i)),
              epochs == null || epochs.size() != ids.partitions().size()
                  ? value.memberEpoch()
                  : epochs.get(i));
        }
      }
    }
    return new MemberTasks(
        value.memberEpoch(),
        value.previousMemberEpoch(),
        MemberTasks.State.forCode(value.state()),
        held(value.activeTasks(), value.standbyTasks(), value.warmupTasks()),
        held(
            value.activeTasksPendingRevocation(),
            value.standbyTasksPendingRevocation(),
            value.warmupTasksPendingRevocation()),
        since);
  }

  private static TaskAssignment held(
      List<TaskIds> active, List<TaskIds> standby, List<TaskIds> warmup) {
    SortedSet<TaskId> copies =
        TaskId.flattened(standby, TaskIds::subtopologyId, TaskIds::partitions);
    copies.addAll(TaskId.flattened(warmup, TaskIds::subtopologyId, TaskIds::partitions));
    return new TaskAssignment(
        TaskId.flattened(active, TaskIds::subtopologyId, TaskIds::partitions), copies);
  }

  /// The tombstones for a member: its current assignment, its target, and finally the member
  /// itself.
  static List<StateRecord> noMember(String group, String member) {
    return List.of(
        StateRecord.tombstone(currentKey(group, member)),
        StateRecord.tombstone(targetKey(group, member)),
        StateRecord.tombstone(memberKey(group, member)));
  }

  /// The tombstones of a group and its members, in an order that Kafka can load.
  static List<StateRecord> noGroup(String group, Collection<String> members) {
    List<StateRecord> records = new ArrayList<>();
    members.forEach(member -> records.addAll(noMember(group, member)));
    records.add(StateRecord.tombstone(targetEpochKey(group)));
    records.add(StateRecord.tombstone(epochKey(group)));
    records.add(StateRecord.tombstone(topologyKey(group)));
    return records;
  }

  private static StreamsGroupMetadataKey epochKey(String group) {
    return StreamsGroupMetadataKey.builder().groupId(group).build();
  }

  private static StreamsGroupTopologyKey topologyKey(String group) {
    return StreamsGroupTopologyKey.builder().groupId(group).build();
  }

  private static StreamsGroupMemberMetadataKey memberKey(String group, String member) {
    return StreamsGroupMemberMetadataKey.builder().groupId(group).memberId(member).build();
  }

  private static StreamsGroupTargetAssignmentMetadataKey targetEpochKey(String group) {
    return StreamsGroupTargetAssignmentMetadataKey.builder().groupId(group).build();
  }

  private static StreamsGroupTargetAssignmentMemberKey targetKey(String group, String member) {
    return StreamsGroupTargetAssignmentMemberKey.builder().groupId(group).memberId(member).build();
  }

  private static StreamsGroupCurrentMemberAssignmentKey currentKey(String group, String member) {
    return StreamsGroupCurrentMemberAssignmentKey.builder().groupId(group).memberId(member).build();
  }
}
