package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.group.record.StreamsGroupMemberMetadataValue;
import io.millrace.coordinator.group.record.StreamsGroupTopologyValue;
import io.millrace.coordinator.group.streams.task.StickyAssignor;
import io.millrace.coordinator.group.streams.task.TaskAssignment;
import io.millrace.coordinator.group.streams.task.TaskId;
import io.millrace.coordinator.group.streams.topology.Topology;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.message.StreamsGroupDescribeResponse;
import io.millrace.protocol.message.StreamsGroupDescribeResponse.Assignment;
import io.millrace.protocol.message.StreamsGroupDescribeResponse.DescribedGroup;
import io.millrace.protocol.message.StreamsGroupDescribeResponse.Endpoint;
import io.millrace.protocol.message.StreamsGroupDescribeResponse.KeyValue;
import io.millrace.protocol.message.StreamsGroupDescribeResponse.Member;
import io.millrace.protocol.message.StreamsGroupDescribeResponse.Subtopology;
import io.millrace.protocol.message.StreamsGroupDescribeResponse.TaskIds;
import io.millrace.protocol.message.StreamsGroupDescribeResponse.TaskOffset;
import io.millrace.protocol.message.StreamsGroupDescribeResponse.TopicInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.ToIntFunction;

/// A streams group as StreamsGroupDescribe shows it.
final class StreamsDescription {
  private StreamsDescription() {}

  static DescribedGroup refused(String groupId, Refusal refusal) {
    return DescribedGroup.builder()
        .groupId(groupId)
        .errorCode(refusal.error().code())
        .errorMessage(refusal.message())
        .build();
  }

  static DescribedGroup of(StreamsGroup group, StreamsRebalance rebalance) {
    List<Member> members = new ArrayList<>();
    for (StreamsMember member : group.members().values()) {
      members.add(
          member(
              member,
              group.target().of(member.id()),
              rebalance.reports().offsetsOf(group.id(), member.id())));
    }
    return DescribedGroup.builder()
        .groupId(group.id())
        .groupState(group.state())
        .groupEpoch(group.epoch())
        .assignmentEpoch(group.target().epoch())
        .assignorName(StickyAssignor.NAME)
        .topology(topology(group, rebalance))
        .members(members)
        .build();
  }

  /// Internal topics have their real partition counts once the group is ready, and until then those
  /// that the topology asks for.
  private static StreamsGroupDescribeResponse.Topology topology(
      StreamsGroup group, StreamsRebalance rebalance) {
    Topology topology = group.topology();
    if (topology == null) {
      return StreamsGroupDescribeResponse.Topology.builder().subtopologies(List.of()).build();
    }
    boolean isReady = rebalance.topics().of(group.id(), topology).resolved().isReady();
    ClusterImage image = rebalance.context().image();
    ToIntFunction<StreamsGroupTopologyValue.TopicInfo> counts =
        topic -> isReady ? GroupTopics.partitionCount(image, topic.name()) : topic.partitions();
    return StreamsGroupDescribeResponse.Topology.builder()
        .epoch(topology.epoch())
        .subtopologies(
            topology.subtopologies().values().stream()
                .map(
                    each ->
                        Subtopology.builder()
                            .subtopologyId(each.subtopologyId())
                            .sourceTopics(each.sourceTopics().stream().sorted().toList())
                            .repartitionSinkTopics(
                                each.repartitionSinkTopics().stream().sorted().toList())
                            .repartitionSourceTopics(topics(each.repartitionSourceTopics(), counts))
                            .stateChangelogTopics(topics(each.stateChangelogTopics(), counts))
                            .build())
                .toList())
        .build();
  }

  private static List<TopicInfo> topics(
      List<StreamsGroupTopologyValue.TopicInfo> topics,
      ToIntFunction<StreamsGroupTopologyValue.TopicInfo> counts) {
    return topics.stream()
        .map(
            topic ->
                TopicInfo.builder()
                    .name(topic.name())
                    .partitions(counts.applyAsInt(topic))
                    .replicationFactor(topic.replicationFactor())
                    .topicConfigs(
                        topic.topicConfigs().stream()
                            .map(each -> pair(each.key(), each.value()))
                            .toList())
                    .build())
        .sorted(Comparator.comparing(TopicInfo::name))
        .toList();
  }

  private static Member member(
      StreamsMember member, TaskAssignment target, MemberReports.TaskOffsets offsets) {
    StreamsGroupMemberMetadataValue metadata = member.metadata();
    StreamsGroupMemberMetadataValue.Endpoint endpoint = metadata.userEndpoint();
    return Member.builder()
        .memberId(member.id())
        .memberEpoch(member.epoch())
        .instanceId(metadata.instanceId())
        .rackId(metadata.rackId())
        .clientId(metadata.clientId())
        .clientHost(metadata.clientHost())
        .topologyEpoch(metadata.topologyEpoch())
        .processId(metadata.processId())
        .userEndpoint(
            endpoint == null
                ? null
                : Endpoint.builder().host(endpoint.host()).port(endpoint.port()).build())
        .clientTags(
            metadata.clientTags().stream().map(tag -> pair(tag.key(), tag.value())).toList())
        .taskOffsets(offsets(offsets.positions()))
        .taskEndOffsets(offsets(offsets.ends()))
        .assignment(assignment(member.tasks().assigned()))
        .targetAssignment(assignment(target))
        .build();
  }

  private static KeyValue pair(String key, String value) {
    return KeyValue.builder().key(key).value(value).build();
  }

  private static List<TaskOffset> offsets(SortedMap<TaskId, Long> offsets) {
    List<TaskOffset> list = new ArrayList<>();
    offsets.forEach(
        (task, offset) ->
            list.add(
                TaskOffset.builder()
                    .subtopologyId(task.subtopology())
                    .partition(task.partition())
                    .offset(offset)
                    .build()));
    return list;
  }

  private static Assignment assignment(TaskAssignment tasks) {
    return Assignment.builder()
        .activeTasks(ids(tasks.active()))
        .standbyTasks(ids(tasks.standby()))
        .build();
  }

  private static List<TaskIds> ids(SortedSet<TaskId> tasks) {
    return TaskId.grouped(
        tasks,
        (subtopology, partitions) ->
            TaskIds.builder().subtopologyId(subtopology).partitions(partitions).build());
  }
}
