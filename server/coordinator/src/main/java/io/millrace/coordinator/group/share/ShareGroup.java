package io.millrace.coordinator.group.share;

import io.millrace.coordinator.HeapSizes;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.context.Group;
import io.millrace.coordinator.group.membership.EpochGroup;
import io.millrace.coordinator.group.membership.Target;
import io.millrace.coordinator.group.record.ShareGroupCurrentMemberAssignmentKey;
import io.millrace.coordinator.group.record.ShareGroupCurrentMemberAssignmentValue;
import io.millrace.coordinator.group.record.ShareGroupMemberMetadataKey;
import io.millrace.coordinator.group.record.ShareGroupMemberMetadataValue;
import io.millrace.coordinator.group.record.ShareGroupMetadataKey;
import io.millrace.coordinator.group.record.ShareGroupMetadataValue;
import io.millrace.coordinator.group.record.ShareGroupStatePartitionMetadataValue;
import io.millrace.coordinator.group.record.ShareGroupTargetAssignmentMemberKey;
import io.millrace.coordinator.group.record.ShareGroupTargetAssignmentMemberValue;
import io.millrace.coordinator.group.record.ShareGroupTargetAssignmentMetadataKey;
import io.millrace.coordinator.group.record.ShareGroupTargetAssignmentMetadataValue;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// A share group, which is hard state. Immutable: [#with] returns the group after another record.
///
/// @param epoch grows with every change of members, subscriptions or topics
/// @param metadataHash of the topics that the members subscribed to, as of `epoch`
/// @param memberBytes the heap size of the members
public record ShareGroup(
    String id,
    int epoch,
    long metadataHash,
    PSortedMap<String, ShareMember> members,
    long memberBytes,
    Target<Assignment> target,
    StatefulTopics topics)
    implements Group, EpochGroup<ShareGroup, Assignment> {
  private static final Target<Assignment> NO_TARGET = Target.none(0, Assignment.EMPTY);
  private static final int GROUP_BYTES = 400;

  /// A group without records. The first member takes it to epoch 2, as in Kafka.
  static ShareGroup empty(String id) {
    return new ShareGroup(id, 1, 0, TreePMap.empty(), 0, NO_TARGET, StatefulTopics.NONE);
  }

  @Override
  public @Nullable ShareGroup with(StateRecord record) {
    ApiMessage key = record.key();
    ApiMessage value = record.value();
    if (key instanceof ShareGroupMetadataKey) {
      return value instanceof ShareGroupMetadataValue group
          ? new ShareGroup(
              id, group.epoch(), group.metadataHash(), members, memberBytes, target, topics)
          : null;
    } else if (key instanceof ShareGroupMemberMetadataKey member) {
      return withMember(
          member.memberId(),
          value instanceof ShareGroupMemberMetadataValue metadata
              ? memberOrNew(member.memberId()).with(metadata)
              : null);
    } else if (key instanceof ShareGroupCurrentMemberAssignmentKey member) {
      return value instanceof ShareGroupCurrentMemberAssignmentValue current
          ? withMember(
              member.memberId(), ShareRecords.assigned(memberOrNew(member.memberId()), current))
          : withMember(member.memberId(), null);
    } else if (key instanceof ShareGroupTargetAssignmentMemberKey member) {
      return withTarget(
          member.memberId(),
          value instanceof ShareGroupTargetAssignmentMemberValue partitions
              ? ShareRecords.assignment(partitions)
              : null);
    } else if (key instanceof ShareGroupTargetAssignmentMetadataKey) {
      return with(
          value instanceof ShareGroupTargetAssignmentMetadataValue computed
              ? target.at(computed.assignmentEpoch(), computed.assignmentTimestamp())
              : NO_TARGET);
    }
    StatefulTopics stateful =
        value instanceof ShareGroupStatePartitionMetadataValue listed
            ? StatefulTopics.of(listed)
            : StatefulTopics.NONE;
    return new ShareGroup(id, epoch, metadataHash, members, memberBytes, target, stateful);
  }

  ShareMember memberOrNew(String memberId) {
    ShareMember member = members.get(memberId);
    return member == null ? ShareMember.joining(memberId) : member;
  }

  private ShareGroup withMember(String memberId, @Nullable ShareMember member) {
    long bytes = memberBytes - heapBytesOf(members.get(memberId)) + heapBytesOf(member);
    return new ShareGroup(
        id,
        epoch,
        metadataHash,
        member == null ? members.minus(memberId) : members.plus(memberId, member),
        bytes,
        target,
        topics);
  }

  private ShareGroup withTarget(String memberId, @Nullable Assignment partitions) {
    return with(target.with(memberId, partitions, ShareMember::heapBytesOf));
  }

  /// Raises the epoch of a group whose own record was lost, so that the next epoch is new to all.
  private ShareGroup with(Target<Assignment> next) {
    return new ShareGroup(
        id, Math.max(epoch, next.epoch()), metadataHash, members, memberBytes, next, topics);
  }

  /// The names of all topics that members subscribed to.
  Set<String> subscribedTopics() {
    TreeSet<String> names = new TreeSet<>();
    members.values().forEach(member -> names.addAll(member.topics()));
    return names;
  }

  @Override
  public String type() {
    return "share";
  }

  @Override
  public String state() {
    return members.isEmpty() ? "Empty" : "Stable";
  }

  @Override
  public String protocolType() {
    return "share";
  }

  @Override
  public int size() {
    return members.size();
  }

  @Override
  public long heapBytes() {
    return GROUP_BYTES + HeapSizes.of(id) + memberBytes + target.heapBytes() + topics.heapBytes();
  }

  @Override
  public long heapBytesOf(String memberId, @Nullable String instanceId) {
    return heapBytesOf(members.get(memberId));
  }

  /// The name of the member's timer contains the group id.
  private long heapBytesOf(@Nullable ShareMember member) {
    return member == null ? 0 : member.heapBytes() + HeapSizes.of(id);
  }

  @Override
  public boolean isEmpty() {
    return members.isEmpty();
  }

  @Override
  public boolean hasStateElsewhere() {
    return !topics.isEmpty();
  }

  @Override
  public boolean isSubscribedTo(String topic) {
    return members.values().stream().anyMatch(member -> member.topics().contains(topic));
  }

  @Override
  public ErrorCode checkOffsetCommit(
      String memberId,
      @Nullable String instanceId,
      int generationOrEpoch,
      boolean isTransactional,
      short version) {
    return ErrorCode.GROUP_ID_NOT_FOUND;
  }

  @Override
  public ErrorCode checkOffsetFetch(@Nullable String memberId, int memberEpoch) {
    return ErrorCode.NONE; // As in Kafka, it has no offsets, like a group that does not exist.
  }

  @Override
  public ErrorCode checkOffsetDelete() {
    return ErrorCode.GROUP_ID_NOT_FOUND;
  }

  /// The state at the share coordinator is deleted first. If some is left, the group was used again
  /// meanwhile.
  @Override
  public ErrorCode checkDelete() {
    return isEmpty() && topics.isEmpty() ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP;
  }

  @Override
  public List<StateRecord> tombstones() {
    return ShareRecords.tombstones(id);
  }
}
