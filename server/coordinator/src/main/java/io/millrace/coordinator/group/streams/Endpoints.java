package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.context.SubscribedTopics;
import io.millrace.coordinator.group.record.StreamsGroupMemberMetadataValue;
import io.millrace.coordinator.group.record.StreamsGroupTopologyValue;
import io.millrace.coordinator.group.streams.task.TaskAssignment;
import io.millrace.coordinator.group.streams.task.TaskId;
import io.millrace.coordinator.group.streams.topology.Topology;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse.EndpointToPartitions;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;

/// Tells members which partitions are behind the `application.server` of each member, for
/// interactive queries.
final class Endpoints {
  private Endpoints() {}

  /// A number that changes whenever [#of] does. Members only send it back, so a hash can stand in
  /// for a counter, and stays valid when the coordinator moves. Never -1, with which members start.
  static int epoch(StreamsGroup group) {
    long hash = group.index().endpointHash();
    return hash == 0
        ? 0
        : (int) (SubscribedTopics.mix(hash, group.metadata().metadataHash()) >>> 33);
  }

  /// An entry for each member that has an endpoint.
  static List<EndpointToPartitions> of(StreamsGroup group, Topology topology, ClusterImage image) {
    List<EndpointToPartitions> entries = new ArrayList<>();
    for (StreamsMember member : group.members().values()) {
      StreamsGroupMemberMetadataValue.Endpoint endpoint = member.metadata().userEndpoint();
      if (endpoint != null) {
        TaskAssignment assigned = member.tasks().assigned();
        entries.add(
            EndpointToPartitions.builder()
                .userEndpoint(
                    StreamsGroupHeartbeatResponse.Endpoint.builder()
                        .host(endpoint.host())
                        .port(endpoint.port())
                        .build())
                .activePartitions(partitions(assigned.active(), topology, image))
                .standbyPartitions(partitions(assigned.standby(), topology, image))
                .build());
      }
    }
    return entries;
  }

  private static List<TopicPartition> partitions(
      SortedSet<TaskId> tasks, Topology topology, ClusterImage image) {
    List<TopicPartition> topics = new ArrayList<>();
    for (Map.Entry<String, List<Integer>> ids : TaskId.grouped(tasks, Map::entry)) {
      StreamsGroupTopologyValue.Subtopology subtopology =
          topology.subtopologies().get(ids.getKey());
      if (subtopology == null) {
        continue;
      }
      for (String topic : Topology.inputsOf(subtopology)) {
        // An input may have fewer partitions than its subtopology has tasks.
        int count = GroupTopics.partitionCount(image, topic);
        List<Integer> partitions = ids.getValue().stream().takeWhile(each -> each < count).toList();
        if (!partitions.isEmpty()) {
          topics.add(TopicPartition.builder().topic(topic).partitions(partitions).build());
        }
      }
    }
    return topics;
  }
}
