package io.millrace.coordinator.group.share;

import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.membership.MemberState;
import io.millrace.coordinator.group.record.ShareGroupCurrentMemberAssignmentKey;
import io.millrace.coordinator.group.record.ShareGroupCurrentMemberAssignmentValue;
import io.millrace.coordinator.group.record.ShareGroupMemberMetadataKey;
import io.millrace.coordinator.group.record.ShareGroupMemberMetadataValue;
import io.millrace.coordinator.group.record.ShareGroupMetadataKey;
import io.millrace.coordinator.group.record.ShareGroupMetadataValue;
import io.millrace.coordinator.group.record.ShareGroupStatePartitionMetadataKey;
import io.millrace.coordinator.group.record.ShareGroupTargetAssignmentMemberKey;
import io.millrace.coordinator.group.record.ShareGroupTargetAssignmentMemberValue;
import io.millrace.coordinator.group.record.ShareGroupTargetAssignmentMetadataKey;
import io.millrace.coordinator.group.record.ShareGroupTargetAssignmentMetadataValue;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiFunction;

/// The records of share groups in `__consumer_offsets`.
final class ShareRecords {
  private static final int VERSION = 0;

  private ShareRecords() {}

  static StateRecord epoch(String groupId, int epoch, long metadataHash) {
    return StateRecord.of(
        new ShareGroupMetadataKey(groupId),
        ShareGroupMetadataValue.builder().epoch(epoch).metadataHash(metadataHash).build(),
        VERSION);
  }

  static StateRecord member(String groupId, String memberId, ShareGroupMemberMetadataValue value) {
    return StateRecord.of(new ShareGroupMemberMetadataKey(groupId, memberId), value, VERSION);
  }

  static StateRecord current(String groupId, ShareMember member) {
    return StateRecord.of(
        new ShareGroupCurrentMemberAssignmentKey(groupId, member.id()),
        ShareGroupCurrentMemberAssignmentValue.builder()
            .memberEpoch(member.epoch())
            .previousMemberEpoch(member.previousEpoch())
            .state(MemberState.STABLE.code())
            .assignedPartitions(
                byTopic(
                    member.assigned(),
                    (topic, partitions) ->
                        new ShareGroupCurrentMemberAssignmentValue.TopicPartitions(
                            topic, partitions, List.of())))
            .build(),
        VERSION);
  }

  static ShareMember assigned(ShareMember member, ShareGroupCurrentMemberAssignmentValue value) {
    TreeMap<Uuid, List<Integer>> partitions = new TreeMap<>();
    value
        .assignedPartitions()
        .forEach(topic -> partitions.put(topic.topicId(), topic.partitions()));
    return new ShareMember(
        member.id(),
        member.metadata(),
        value.memberEpoch(),
        value.previousMemberEpoch(),
        Assignment.of(partitions));
  }

  static StateRecord target(String groupId, String memberId, Assignment target) {
    return StateRecord.of(
        new ShareGroupTargetAssignmentMemberKey(groupId, memberId),
        ShareGroupTargetAssignmentMemberValue.builder()
            .topicPartitions(
                byTopic(
                    target,
                    (topic, partitions) ->
                        new ShareGroupTargetAssignmentMemberValue.TopicPartition(
                            topic, partitions, List.of())))
            .build(),
        VERSION);
  }

  static Assignment assignment(ShareGroupTargetAssignmentMemberValue value) {
    TreeMap<Uuid, List<Integer>> partitions = new TreeMap<>();
    value.topicPartitions().forEach(topic -> partitions.put(topic.topicId(), topic.partitions()));
    return Assignment.of(partitions);
  }

  static StateRecord targetEpoch(String groupId, int epoch, long wallMs) {
    return StateRecord.of(
        new ShareGroupTargetAssignmentMetadataKey(groupId),
        ShareGroupTargetAssignmentMetadataValue.builder()
            .assignmentEpoch(epoch)
            .assignmentTimestamp(wallMs)
            .build(),
        VERSION);
  }

  static StateRecord topics(String groupId, StatefulTopics topics) {
    return StateRecord.of(
        new ShareGroupStatePartitionMetadataKey(groupId), topics.toValue(), VERSION);
  }

  /// The tombstones of a member.
  static List<StateRecord> noMember(String groupId, String memberId) {
    return List.of(
        StateRecord.tombstone(new ShareGroupCurrentMemberAssignmentKey(groupId, memberId)),
        StateRecord.tombstone(new ShareGroupTargetAssignmentMemberKey(groupId, memberId)),
        StateRecord.tombstone(new ShareGroupMemberMetadataKey(groupId, memberId)));
  }

  /// The tombstones of a group without members.
  static List<StateRecord> tombstones(String groupId) {
    return List.of(
        StateRecord.tombstone(new ShareGroupTargetAssignmentMetadataKey(groupId)),
        StateRecord.tombstone(new ShareGroupStatePartitionMetadataKey(groupId)),
        StateRecord.tombstone(new ShareGroupMetadataKey(groupId)));
  }

  /// Converts an assignment to the topic entries of a message.
  static <T> List<T> byTopic(Assignment assignment, BiFunction<Uuid, List<Integer>, T> entry) {
    List<T> topics = new ArrayList<>(assignment.topicCount());
    for (int i = 0; i < assignment.topicCount(); i++) {
      topics.add(entry.apply(assignment.topic(i), assignment.partitions(i)));
    }
    return topics;
  }
}
