package io.millrace.broker.api.streams;

import static io.millrace.listeners.access.ResourceType.GROUP;
import static io.millrace.listeners.access.ResourceType.TOPIC;

import io.millrace.coordinator.group.streams.HeartbeatResult;
import io.millrace.coordinator.group.streams.topology.Topology;
import io.millrace.coordinator.group.streams.topology.TopologyChecks;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.Permissions;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.route.Guard;
import io.millrace.listeners.route.Split;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.StreamsGroupDescribeRequest;
import io.millrace.protocol.message.StreamsGroupDescribeResponse;
import io.millrace.protocol.message.StreamsGroupDescribeResponse.DescribedGroup;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Authorizes requests about streams groups. A topology names topics, so clients also need DESCRIBE
/// on each of them. CREATE is checked when an internal topic is created ([InternalTopics]).
final class StreamsGuards {
  private StreamsGuards() {}

  static Reply heartbeat(Guard.Call<StreamsGroupHeartbeatRequest> asked)
      throws IOException, InterruptedException {
    Permissions rights = asked.rights();
    if (!rights.authorize(Operation.READ, GROUP, asked.request().groupId())) {
      return asked.refuse(ErrorCode.GROUP_AUTHORIZATION_FAILED);
    }
    StreamsGroupHeartbeatRequest.Topology topology = asked.request().topology();
    if (topology == null) {
      return asked.pass();
    }
    Optional<String> excess = TopologyChecks.excess(topology);
    Set<String> topics = excess.isPresent() ? Set.of() : Topology.of(topology).topics();
    Optional<String> invalid = excess.or(() -> TopologyChecks.nameProblem(topics));
    if (invalid.isPresent()) {
      return new Reply.Now(
          HeartbeatResult.refused(ErrorCode.STREAMS_INVALID_TOPOLOGY, invalid.get()).response());
    }
    return topics.stream().allMatch(topic -> rights.authorize(Operation.DESCRIBE, TOPIC, topic))
        ? asked.pass()
        : asked.refuse(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }

  static Reply describe(Guard.Call<StreamsGroupDescribeRequest> asked)
      throws IOException, InterruptedException {
    StreamsGroupDescribeRequest request = asked.request();
    Permissions rights = asked.rights();
    return asked
        .passAllowed(
            Split.of(
                request.groupIds(), group -> rights.authorize(Operation.DESCRIBE, GROUP, group)),
            part -> request.toBuilder().groupIds(part).build(),
            group -> refused(group, ErrorCode.GROUP_AUTHORIZATION_FAILED),
            StreamsGroupDescribeResponse.class,
            (described, refused) ->
                described.toBuilder().groups(Split.joined(described.groups(), refused)).build())
        .map(
            response -> {
              StreamsGroupDescribeResponse described = (StreamsGroupDescribeResponse) response;
              return described.toBuilder()
                  .groups(described.groups().stream().map(group -> asKnown(group, rights)).toList())
                  .build();
            });
  }

  private static DescribedGroup asKnown(DescribedGroup group, Permissions rights) {
    return topicsOf(group).stream()
            .allMatch(topic -> rights.allows(Operation.DESCRIBE, TOPIC, topic))
        ? group.toBuilder()
            .authorizedOperations(
                rights.authorizedOperations(group.authorizedOperations(), GROUP, group.groupId()))
            .build()
        : refused(group.groupId(), ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }

  private static List<String> topicsOf(DescribedGroup group) {
    List<String> topics = new ArrayList<>();
    for (StreamsGroupDescribeResponse.Subtopology subtopology :
        Optional.ofNullable(group.topology())
            .map(StreamsGroupDescribeResponse.Topology::subtopologies)
            .orElse(List.of())) {
      topics.addAll(subtopology.sourceTopics());
      topics.addAll(subtopology.repartitionSinkTopics());
      subtopology.repartitionSourceTopics().forEach(topic -> topics.add(topic.name()));
      subtopology.stateChangelogTopics().forEach(topic -> topics.add(topic.name()));
    }
    return topics;
  }

  private static DescribedGroup refused(String group, ErrorCode error) {
    return DescribedGroup.builder()
        .groupId(group)
        .errorCode(error.code())
        .errorMessage(error.message())
        .build();
  }
}
