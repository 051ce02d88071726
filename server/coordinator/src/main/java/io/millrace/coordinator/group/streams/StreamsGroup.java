package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.HeapSizes;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.context.Group;
import io.millrace.coordinator.group.membership.EpochGroup;
import io.millrace.coordinator.group.membership.Target;
import io.millrace.coordinator.group.record.StreamsGroupCurrentMemberAssignmentKey;
import io.millrace.coordinator.group.record.StreamsGroupCurrentMemberAssignmentValue;
import io.millrace.coordinator.group.record.StreamsGroupMemberMetadataKey;
import io.millrace.coordinator.group.record.StreamsGroupMemberMetadataValue;
import io.millrace.coordinator.group.record.StreamsGroupMetadataKey;
import io.millrace.coordinator.group.record.StreamsGroupMetadataValue;
import io.millrace.coordinator.group.record.StreamsGroupTargetAssignmentMemberKey;
import io.millrace.coordinator.group.record.StreamsGroupTargetAssignmentMemberValue;
import io.millrace.coordinator.group.record.StreamsGroupTargetAssignmentMetadataKey;
import io.millrace.coordinator.group.record.StreamsGroupTargetAssignmentMetadataValue;
import io.millrace.coordinator.group.record.StreamsGroupTopologyKey;
import io.millrace.coordinator.group.record.StreamsGroupTopologyValue;
import io.millrace.coordinator.group.streams.task.MemberTasks;
import io.millrace.coordinator.group.streams.task.TaskAssignment;
import io.millrace.coordinator.group.streams.task.TaskId;
import io.millrace.coordinator.group.streams.task.TaskReconciliation;
import io.millrace.coordinator.group.streams.topology.Topology;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// A group of the streams protocol (KIP-1071), which is hard state. Immutable: [#with] returns the
/// group after another record.
///
/// @param metadata the group epoch, and the topics and settings that it was based on
/// @param topology null only while the log is loaded, or if the log has lost it
public record StreamsGroup(
    String id,
    StreamsGroupMetadataValue metadata,
    @Nullable Topology topology,
    PSortedMap<String, StreamsMember> members,
    Target<TaskAssignment> target,
    StreamsIndex index)
    implements Group, EpochGroup<StreamsGroup, TaskAssignment> {
  /// The epoch is 1 because members get it while they wait, and their epoch 0 means joining.
  private static final Target<TaskAssignment> NO_TARGET = Target.none(1, TaskAssignment.EMPTY);

  /// Members commit with their epoch, which older versions of OffsetCommit do not provide for.
  private static final short FIRST_COMMIT_VERSION = 9;

  /// A group without records. The first member takes it to epoch 2, as in Kafka.
  static StreamsGroup empty(String id) {
    return new StreamsGroup(
        id,
        StreamsGroupMetadataValue.builder().epoch(1).build(),
        null,
        TreePMap.empty(),
        NO_TARGET,
        StreamsIndex.EMPTY);
  }

  @Override
  public @Nullable StreamsGroup with(StateRecord record) {
    ApiMessage value = record.value();
    return switch (record.key()) {
      case StreamsGroupMetadataKey _ ->
          value == null ? null : with((StreamsGroupMetadataValue) value);
      case StreamsGroupTopologyKey _ ->
          new StreamsGroup(
              id,
              metadata,
              value == null ? null : Topology.of((StreamsGroupTopologyValue) value),
              members,
              target,
              index);
      case StreamsGroupMemberMetadataKey key ->
          value == null
              ? withMember(key.memberId(), null)
              : withMetadata(key.memberId(), (StreamsGroupMemberMetadataValue) value);
      case StreamsGroupTargetAssignmentMetadataKey _ ->
          value instanceof StreamsGroupTargetAssignmentMetadataValue computed
              ? with(target.at(computed.assignmentEpoch(), computed.assignmentTimestamp()))
                  .withEpochOf(computed.assignmentEpoch())
              : with(target.at(NO_TARGET.epoch(), 0));
      case StreamsGroupTargetAssignmentMemberKey key ->
          with(
              target.with(
                  key.memberId(),
                  value == null
                      ? null
                      : StreamsRecords.targetOf((StreamsGroupTargetAssignmentMemberValue) value),
                  StreamsSizes::ofTarget));
      case StreamsGroupCurrentMemberAssignmentKey key ->
          withTasks(key.memberId(), (@Nullable StreamsGroupCurrentMemberAssignmentValue) value);
      default -> throw new IllegalArgumentException("not a streams group record: " + record);
    };
  }

  private StreamsGroup with(StreamsGroupMetadataValue newMetadata) {
    return new StreamsGroup(id, newMetadata, topology, members, target, index);
  }

  private StreamsGroup with(Target<TaskAssignment> newTarget) {
    return new StreamsGroup(id, metadata, topology, members, newTarget, index);
  }

  /// Raises the epoch of a group whose own record was lost, so that the next epoch is new to all.
  private StreamsGroup withEpochOf(int known) {
    return known <= epoch() ? this : with(metadata.toBuilder().epoch(known).build());
  }

  private StreamsGroup withMetadata(String memberId, StreamsGroupMemberMetadataValue value) {
    StreamsMember known = staticMember(value.instanceId());
    // The log has lost the tombstone of a member that had this instance id before.
    StreamsGroup group =
        known == null || known.id().equals(memberId) ? this : withMember(known.id(), null);
    return group.withMember(memberId, memberOrNew(memberId).with(value));
  }

  private StreamsGroup withTasks(
      String memberId, @Nullable StreamsGroupCurrentMemberAssignmentValue value) {
    if (value == null) {
      return members.containsKey(memberId)
          ? withMember(memberId, memberOrNew(memberId).with(MemberTasks.NEW))
          : this;
    }
    return withMember(memberId, memberOrNew(memberId).with(StreamsRecords.tasksOf(value)))
        .withEpochOf(value.memberEpoch());
  }

  private StreamsGroup withMember(String memberId, @Nullable StreamsMember member) {
    return new StreamsGroup(
        id,
        metadata,
        topology,
        member == null ? members.minus(memberId) : members.plus(memberId, member),
        target,
        index.changed(members.get(memberId), member));
  }

  @Override
  public int epoch() {
    return metadata.epoch();
  }

  @Nullable StreamsMember member(String memberId) {
    return members.get(memberId);
  }

  StreamsMember memberOrNew(String memberId) {
    StreamsMember member = members.get(memberId);
    return member == null ? StreamsMember.joining(memberId) : member;
  }

  /// The member with this instance id; null if there is none.
  @Nullable StreamsMember staticMember(@Nullable String instanceId) {
    String memberId = instanceId == null ? null : index.byInstance().get(instanceId);
    return memberId == null ? null : members.get(memberId);
  }

  /// The tasks that all members but this one hold.
  TaskReconciliation.Others othersThan(StreamsMember member) {
    return new TaskReconciliation.Others() {
      @Override
      public boolean isActiveElsewhere(TaskId task) {
        return holders(task).anyMatch(other -> other.tasks().activeSince().containsKey(task));
      }

      @Override
      public boolean isInSameProcess(TaskId task) {
        return holders(task)
            .anyMatch(other -> other.metadata().processId().equals(member.metadata().processId()));
      }

      private Stream<StreamsMember> holders(TaskId task) {
        return index.holders().getOrDefault(task, List.of()).stream()
            .filter(holder -> !holder.equals(member.id()))
            .map(holder -> memberOrNew(holder));
      }
    };
  }

  @Override
  public String type() {
    return "streams";
  }

  @Override
  public String protocolType() {
    return "streams";
  }

  @Override
  public String state() {
    if (members.isEmpty()) {
      return "Empty";
    } else if (topology == null || topology.epoch() != metadata.validatedTopologyEpoch()) {
      return "NotReady";
    } else if (epoch() > target.epoch()) {
      return "Assigning";
    }
    return members.values().stream()
            .allMatch(member -> member.tasks().isReconciledTo(target.epoch()))
        ? "Stable"
        : "Reconciling";
  }

  @Override
  public int size() {
    return members.size();
  }

  @Override
  public boolean isEmpty() {
    return members.isEmpty();
  }

  @Override
  public long heapBytes() {
    // The names of the timers contain the group id.
    return StreamsSizes.GROUP_BYTES
        + (3L + 2L * members.size()) * HeapSizes.of(id)
        + (topology == null ? 0 : topology.heapBytes())
        + index.heapBytes()
        + target.heapBytes();
  }

  @Override
  public long heapBytesOf(String memberId, @Nullable String instanceId) {
    return StreamsSizes.of(instanceId == null ? member(memberId) : staticMember(instanceId));
  }

  @Override
  public boolean isSubscribedTo(String topic) {
    return !members.isEmpty() && !readersOf(topic).isEmpty();
  }

  private List<String> readersOf(String topic) {
    return topology == null ? List.of() : topology.readers().getOrDefault(topic, List.of());
  }

  /// The target of a group without members was written when the last one left.
  @Override
  public OptionalLong retentionStartMs(long commitMs) {
    return OptionalLong.of(isEmpty() ? Math.max(commitMs, target.computedMs()) : commitMs);
  }

  @Override
  public ErrorCode checkOffsetCommit(
      String memberId,
      @Nullable String instanceId,
      int generationOrEpoch,
      boolean isTransactional,
      short version) {
    boolean isAnonymous = generationOrEpoch == -1 && memberId.isEmpty() && instanceId == null;
    if ((generationOrEpoch < 0 && members.isEmpty()) || (isTransactional && isAnonymous)) {
      return ErrorCode.NONE;
    }
    StreamsMember member = members.get(memberId);
    if (member == null) {
      return ErrorCode.UNKNOWN_MEMBER_ID;
    } else if (!isTransactional && version < FIRST_COMMIT_VERSION) {
      return ErrorCode.UNSUPPORTED_VERSION;
    }
    return generationOrEpoch > member.epoch() ? ErrorCode.STALE_MEMBER_EPOCH : ErrorCode.NONE;
  }

  /// A member may commit with an older epoch for active tasks that it has had since then: the
  /// response with the newer epoch may still be in flight.
  @Override
  public ErrorCode checkPartitionCommit(
      String memberId, int generationOrEpoch, String topicName, Uuid topic, int partition) {
    StreamsMember member = members.get(memberId);
    if (member == null || generationOrEpoch == member.epoch()) {
      return ErrorCode.NONE;
    }
    for (String subtopology : readersOf(topicName)) {
      Integer since = member.tasks().activeSince().get(new TaskId(subtopology, partition));
      if (since != null && since <= generationOrEpoch) {
        return ErrorCode.NONE;
      }
    }
    return ErrorCode.STALE_MEMBER_EPOCH;
  }

  @Override
  public ErrorCode checkOffsetFetch(@Nullable String memberId, int memberEpoch) {
    if (memberId == null && memberEpoch < 0) {
      return ErrorCode.NONE;
    }
    StreamsMember member = memberId == null ? null : members.get(memberId);
    if (member == null) {
      return ErrorCode.UNKNOWN_MEMBER_ID;
    }
    return memberEpoch == member.epoch() ? ErrorCode.NONE : ErrorCode.STALE_MEMBER_EPOCH;
  }

  @Override
  public List<StateRecord> tombstones() {
    TreeSet<String> memberIds = new TreeSet<>(members.keySet());
    memberIds.addAll(target.byMember().keySet());
    return StreamsRecords.noGroup(id, memberIds);
  }
}
