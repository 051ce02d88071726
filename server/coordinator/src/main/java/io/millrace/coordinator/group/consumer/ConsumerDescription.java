package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.membership.OwnedPartitions;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.protocol.message.ConsumerGroupDescribeResponse;
import io.millrace.protocol.message.ConsumerGroupDescribeResponse.DescribedGroup;
import io.millrace.protocol.message.ConsumerGroupDescribeResponse.Member;
import io.millrace.protocol.message.ConsumerGroupDescribeResponse.TopicPartitions;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// A consumer group as ConsumerGroupDescribe shows it.
final class ConsumerDescription {
  private static final byte CLASSIC_MEMBER = 0;
  private static final byte CONSUMER_MEMBER = 1;

  private ConsumerDescription() {}

  static DescribedGroup disabled(String groupId) {
    return DescribedGroup.builder()
        .groupId(groupId)
        .errorCode(ErrorCode.UNSUPPORTED_VERSION.code())
        .errorMessage(ConsumerSettings.PROTOCOL_DISABLED)
        .build();
  }

  /// @param isOfOtherKind whether there is a group with this id that is not a consumer group
  static DescribedGroup missing(String groupId, boolean isOfOtherKind) {
    return DescribedGroup.builder()
        .groupId(groupId)
        .errorCode(ErrorCode.GROUP_ID_NOT_FOUND.code())
        .errorMessage(
            "Group " + groupId + (isOfOtherKind ? " is not a consumer group." : " not found."))
        .build();
  }

  static DescribedGroup of(ConsumerGroup group, ClusterImage image, String defaultAssignor) {
    String assignor = group.preferredAssignor();
    List<Member> members = new ArrayList<>();
    for (ConsumerMember member : group.members().values()) {
      members.add(describe(group, member, image));
    }
    return DescribedGroup.builder()
        .groupId(group.id())
        .groupState(group.state())
        .groupEpoch(group.epoch())
        .assignmentEpoch(group.target().epoch())
        .assignorName(assignor == null ? defaultAssignor : assignor)
        .members(members)
        .build();
  }

  private static Member describe(ConsumerGroup group, ConsumerMember member, ClusterImage image) {
    return Member.builder()
        .memberId(member.id())
        .instanceId(member.instanceId())
        .rackId(member.metadata().rackId())
        .memberEpoch(member.epoch())
        .clientId(member.metadata().clientId())
        .clientHost(member.metadata().clientHost())
        .subscribedTopicNames(member.topicNames())
        .subscribedTopicRegex(
            Objects.requireNonNullElse(member.metadata().subscribedTopicRegex(), ""))
        .assignment(assignment(held(member), image))
        .targetAssignment(assignment(group.targetOf(member.id()), image))
        .memberType(member.usesClassicProtocol() ? CLASSIC_MEMBER : CONSUMER_MEMBER)
        .build();
  }

  /// A member's partitions, including those pending revocation.
  private static Assignment held(ConsumerMember member) {
    return new OwnedPartitions.Builder()
        .putAll(member.current().assigned())
        .putAll(member.current().pendingRevocation())
        .build()
        .toAssignment();
  }

  /// Topics that were deleted are left out.
  private static ConsumerGroupDescribeResponse.Assignment assignment(
      Assignment assignment, ClusterImage image) {
    List<TopicPartitions> topics = new ArrayList<>();
    for (int i = 0; i < assignment.topicCount(); i++) {
      Optional<Topic> topic = image.topic(assignment.topic(i));
      if (topic.isPresent()) {
        topics.add(
            TopicPartitions.builder()
                .topicId(topic.get().id())
                .topicName(topic.get().name())
                .partitions(assignment.partitions(i))
                .build());
      }
    }
    return ConsumerGroupDescribeResponse.Assignment.builder().topicPartitions(topics).build();
  }
}
