package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.membership.MemberAssignment;
import io.millrace.coordinator.group.membership.MemberState;
import io.millrace.coordinator.group.membership.OwnedPartitions;
import io.millrace.coordinator.group.record.ConsumerGroupCurrentMemberAssignmentKey;
import io.millrace.coordinator.group.record.ConsumerGroupCurrentMemberAssignmentValue;
import io.millrace.coordinator.group.record.ConsumerGroupMemberMetadataKey;
import io.millrace.coordinator.group.record.ConsumerGroupMemberMetadataValue;
import io.millrace.coordinator.group.record.ConsumerGroupMetadataKey;
import io.millrace.coordinator.group.record.ConsumerGroupMetadataValue;
import io.millrace.coordinator.group.record.ConsumerGroupPartitionMetadataKey;
import io.millrace.coordinator.group.record.ConsumerGroupRegularExpressionKey;
import io.millrace.coordinator.group.record.ConsumerGroupRegularExpressionValue;
import io.millrace.coordinator.group.record.ConsumerGroupTargetAssignmentMemberKey;
import io.millrace.coordinator.group.record.ConsumerGroupTargetAssignmentMemberValue;
import io.millrace.coordinator.group.record.ConsumerGroupTargetAssignmentMemberValue.TopicPartition;
import io.millrace.coordinator.group.record.ConsumerGroupTargetAssignmentMetadataKey;
import io.millrace.coordinator.group.record.ConsumerGroupTargetAssignmentMetadataValue;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// The records of consumer groups, as Kafka 4.4 writes them.
public final class ConsumerRecords {
  private ConsumerRecords() {}

  public static StateRecord epoch(String group, int epoch, long metadataHash) {
    return StateRecord.of(
        ConsumerGroupMetadataKey.builder().groupId(group).build(),
        ConsumerGroupMetadataValue.builder().epoch(epoch).metadataHash(metadataHash).build(),
        0);
  }

  static StateRecord noPartitionMetadata(String group) {
    return StateRecord.tombstone(
        ConsumerGroupPartitionMetadataKey.builder().groupId(group).build());
  }

  public static StateRecord member(
      String group, String member, ConsumerGroupMemberMetadataValue metadata) {
    return StateRecord.of(memberKey(group, member), metadata, 0);
  }

  private static ConsumerGroupMemberMetadataKey memberKey(String group, String member) {
    return ConsumerGroupMemberMetadataKey.builder().groupId(group).memberId(member).build();
  }

  public static StateRecord current(String group, String member, MemberAssignment current) {
    return StateRecord.of(
        currentKey(group, member),
        ConsumerGroupCurrentMemberAssignmentValue.builder()
            .memberEpoch(current.epoch())
            .previousMemberEpoch(current.previousEpoch())
            .state(current.state().code())
            .assignedPartitions(toRecord(current.assigned()))
            .partitionsPendingRevocation(toRecord(current.pendingRevocation()))
            .build(),
        0);
  }

  private static ConsumerGroupCurrentMemberAssignmentKey currentKey(String group, String member) {
    return ConsumerGroupCurrentMemberAssignmentKey.builder()
        .groupId(group)
        .memberId(member)
        .build();
  }

  public static StateRecord target(String group, String member, Assignment assignment) {
    List<TopicPartition> topics = new ArrayList<>();
    for (int i = 0; i < assignment.topicCount(); i++) {
      topics.add(
          TopicPartition.builder()
              .topicId(assignment.topic(i))
              .partitions(assignment.partitions(i))
              .build());
    }
    return StateRecord.of(
        targetKey(group, member),
        ConsumerGroupTargetAssignmentMemberValue.builder().topicPartitions(topics).build(),
        0);
  }

  /// Reads a record that [#target] has written.
  static Assignment assignment(ConsumerGroupTargetAssignmentMemberValue value) {
    TreeMap<Uuid, List<Integer>> topics = new TreeMap<>();
    for (TopicPartition topic : value.topicPartitions()) {
      topics.put(topic.topicId(), topic.partitions());
    }
    return Assignment.of(topics);
  }

  private static ConsumerGroupTargetAssignmentMemberKey targetKey(String group, String member) {
    return ConsumerGroupTargetAssignmentMemberKey.builder().groupId(group).memberId(member).build();
  }

  public static StateRecord targetEpoch(String group, int epoch, long computedMs) {
    return StateRecord.of(
        targetEpochKey(group),
        ConsumerGroupTargetAssignmentMetadataValue.builder()
            .assignmentEpoch(epoch)
            .assignmentTimestamp(computedMs)
            .build(),
        0);
  }

  private static ConsumerGroupTargetAssignmentMetadataKey targetEpochKey(String group) {
    return ConsumerGroupTargetAssignmentMetadataKey.builder().groupId(group).build();
  }

  static StateRecord regex(
      String group, String regex, ConsumerGroupRegularExpressionValue resolved) {
    return StateRecord.of(regexKey(group, regex), resolved, 0);
  }

  static StateRecord noRegex(String group, String regex) {
    return StateRecord.tombstone(regexKey(group, regex));
  }

  private static ConsumerGroupRegularExpressionKey regexKey(String group, String regex) {
    return ConsumerGroupRegularExpressionKey.builder()
        .groupId(group)
        .regularExpression(regex)
        .build();
  }

  /// The tombstones for a member: its current assignment, its target, and finally the member
  /// itself.
  static List<StateRecord> noMember(String group, String member) {
    return List.of(
        StateRecord.tombstone(currentKey(group, member)),
        StateRecord.tombstone(targetKey(group, member)),
        StateRecord.tombstone(memberKey(group, member)));
  }

  /// The tombstones of a group and its members.
  static List<StateRecord> tombstones(ConsumerGroup group) {
    String id = group.id();
    List<StateRecord> records = new ArrayList<>();
    group.members().keySet().forEach(m -> records.add(StateRecord.tombstone(currentKey(id, m))));
    group.members().keySet().forEach(m -> records.add(StateRecord.tombstone(targetKey(id, m))));
    records.add(StateRecord.tombstone(targetEpochKey(id)));
    group.members().keySet().forEach(m -> records.add(StateRecord.tombstone(memberKey(id, m))));
    group.regexes().keySet().forEach(regex -> records.add(noRegex(id, regex)));
    if (group.hasPartitionMetadata()) {
      records.add(noPartitionMetadata(id));
    }
    records.add(StateRecord.tombstone(ConsumerGroupMetadataKey.builder().groupId(id).build()));
    return records;
  }

  static MemberAssignment memberAssignment(ConsumerGroupCurrentMemberAssignmentValue value) {
    return new MemberAssignment(
        value.memberEpoch(),
        value.previousMemberEpoch(),
        MemberState.forCode(value.state()),
        owned(value.assignedPartitions()),
        owned(value.partitionsPendingRevocation()));
  }

  /// The epoch of a partition is 0 where the record has none.
  private static OwnedPartitions owned(
      List<ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions> record) {
    OwnedPartitions.Builder builder = new OwnedPartitions.Builder();
    for (var topic : record) {
      List<Integer> epochs = topic.assignmentEpochs();
      for (int i = 0; i < topic.partitions().size(); i++) {
        int epoch = epochs == null || i >= epochs.size() ? 0 : epochs.get(i);
        builder.put(topic.topicId(), topic.partitions().get(i), epoch);
      }
    }
    return builder.build();
  }

  private static List<ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions> toRecord(
      OwnedPartitions owned) {
    return owned.byTopic().entrySet().stream()
        .map(
            topic ->
                ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions.builder()
                    .topicId(topic.getKey())
                    .partitions(List.copyOf(topic.getValue().keySet()))
                    .assignmentEpochs(List.copyOf(topic.getValue().values()))
                    .build())
        .toList();
  }
}
