package io.millrace.client.admin;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.CoordinatorKind;
import io.millrace.client.error.ClientException;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.StreamsGroupDescribeRequest;
import io.millrace.protocol.message.StreamsGroupDescribeResponse;
import io.millrace.protocol.message.StreamsGroupDescribeResponse.DescribedGroup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Describes a streams group (KIP-1071) like a consumer group: a member has the partitions that its
/// active tasks read.
final class StreamsGroupLookup {
  private static final int NEWEST_DESCRIBE = 1;

  private final Cluster cluster;

  StreamsGroupLookup(Cluster cluster) {
    this.cluster = cluster;
  }

  /// Empty if there is no streams group with this id, or the cluster has no streams groups.
  Optional<GroupDescription> find(String id, String what) {
    if (!cluster.versions().has(ApiKey.STREAMS_GROUP_DESCRIBE)) {
      return Optional.empty();
    }
    return GroupKindProbe.ask(() -> ask(id, what)).map(group -> describe(id, group));
  }

  private GroupDescription describe(String id, DescribedGroup group) {
    Map<String, List<String>> inputs = inputs(group);
    Map<String, Integer> sizes = new HashMap<>();
    // A subtopology has as many tasks as its largest input has partitions.
    if (!group.members().isEmpty()
        && inputs.values().stream().anyMatch(topics -> topics.size() > 1)) {
      new Topics(cluster)
          .list()
          .forEach(topic -> sizes.put(topic.name(), topic.partitions().size()));
    }
    List<GroupDescription.Member> members = new ArrayList<>();
    for (StreamsGroupDescribeResponse.Member member : group.members()) {
      Set<TopicPartition> now = partitions(member.assignment(), inputs, sizes);
      Set<TopicPartition> awaited = partitions(member.targetAssignment(), inputs, sizes);
      awaited.removeAll(now);
      members.add(
          new GroupDescription.Member(
              member.memberId(),
              member.instanceId(),
              member.clientId(),
              member.clientHost(),
              now,
              awaited));
    }
    // Version 0 has only one assignor, and does not name it.
    return new GroupDescription(
        id,
        "streams",
        group.groupState(),
        Objects.requireNonNullElse(group.assignorName(), "sticky"),
        List.copyOf(members));
  }

  private DescribedGroup ask(String id, String what) {
    DescribedGroup group =
        cluster
            .atCoordinator(
                CoordinatorKind.GROUP,
                id,
                what,
                VersionedRequest.of(
                    ApiKey.STREAMS_GROUP_DESCRIBE,
                    NEWEST_DESCRIBE,
                    StreamsGroupDescribeRequest.builder().groupIds(List.of(id)).build()),
                StreamsGroupDescribeResponse.class,
                answer -> ErrorCode.forCode(answer.groups().getFirst().errorCode()))
            .groups()
            .getFirst();
    ClientException.Refused.ensureDone(what, group.errorCode(), group.errorMessage());
    return group;
  }

  /// The topics that each subtopology reads.
  private static Map<String, List<String>> inputs(DescribedGroup group) {
    Map<String, List<String>> inputs = new HashMap<>();
    for (StreamsGroupDescribeResponse.Subtopology subtopology :
        Optional.ofNullable(group.topology())
            .map(StreamsGroupDescribeResponse.Topology::subtopologies)
            .orElse(List.of())) {
      List<String> topics = new ArrayList<>(subtopology.sourceTopics());
      subtopology.repartitionSourceTopics().forEach(topic -> topics.add(topic.name()));
      inputs.put(subtopology.subtopologyId(), topics);
    }
    return inputs;
  }

  private static Set<TopicPartition> partitions(
      StreamsGroupDescribeResponse.Assignment assignment,
      Map<String, List<String>> inputs,
      Map<String, Integer> sizes) {
    Set<TopicPartition> partitions = new TreeSet<>();
    for (StreamsGroupDescribeResponse.TaskIds tasks : assignment.activeTasks()) {
      for (String topic : inputs.getOrDefault(tasks.subtopologyId(), List.of())) {
        for (int partition : tasks.partitions()) {
          if (partition < sizes.getOrDefault(topic, Integer.MAX_VALUE)) {
            partitions.add(new TopicPartition(topic, partition));
          }
        }
      }
    }
    return partitions;
  }
}
