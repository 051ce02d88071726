package io.millrace.broker;

import io.millrace.protocol.message.StreamsGroupDescribeRequest;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.Subtopology;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.TopicInfo;
import java.util.List;

/// Valid requests about streams groups.
final class StreamsSamples {
  private StreamsSamples() {}

  /// The first heartbeat of a member whose topology reads a topic, and has these changelog topics.
  static StreamsGroupHeartbeatRequest join(String group, String topic, TopicInfo... changelogs) {
    Subtopology subtopology =
        Subtopology.builder()
            .subtopologyId("0")
            .sourceTopics(List.of(topic))
            .stateChangelogTopics(List.of(changelogs))
            .build();
    return StreamsGroupHeartbeatRequest.builder()
        .groupId(group)
        .memberId("a-member")
        .processId("a-process")
        .rebalanceTimeoutMs(Requests.TIMEOUT_MS)
        .topology(
            StreamsGroupHeartbeatRequest.Topology.builder()
                .subtopologies(List.of(subtopology))
                .build())
        .activeTasks(List.of())
        .standbyTasks(List.of())
        .warmupTasks(List.of())
        .build();
  }

  static StreamsGroupDescribeRequest describe(String group, int version) {
    return StreamsGroupDescribeRequest.builder()
        .groupIds(List.of(group))
        .includeAuthorizedOperations(true)
        .includeTopologyDescription(version >= 1)
        .build();
  }
}
