package io.millrace.coordinator.group.streams.topology;

import io.millrace.coordinator.group.record.StreamsGroupTopologyValue.CopartitionGroup;
import io.millrace.coordinator.group.record.StreamsGroupTopologyValue.Subtopology;
import io.millrace.coordinator.group.record.StreamsGroupTopologyValue.TopicConfig;
import io.millrace.coordinator.group.record.StreamsGroupTopologyValue.TopicInfo;
import io.millrace.metadata.TopicNames;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Checks of a topology that do not depend on the topics of the cluster.
public final class TopologyChecks {
  /// The maximum number of subtopologies. Deriving partition counts is quadratic in it.
  public static final int MAX_SUBTOPOLOGIES = 1_000;

  /// The maximum number of topics, counted once for each subtopology that names them.
  public static final int MAX_TOPICS = 10_000;

  private TopologyChecks() {}

  /// Returns why a topology is invalid, as a sentence; empty if it is valid.
  public static Optional<String> problem(Topology topology) {
    List<Subtopology> all = topology.value().subtopologies();
    Optional<String> excess =
        excess(all.size(), all.stream().mapToLong(each -> Topology.topicsOf(each).size()).sum());
    if (excess.isPresent()) {
      return excess;
    } else if (topology.subtopologies().size() < all.size()) {
      return Optional.of("Two subtopologies have the same id.");
    }
    return nameProblem(topology.topics())
        .or(() -> all.stream().flatMap(each -> problem(each).stream()).findFirst())
        .or(() -> unreachable(topology));
  }

  /// Returns why a topology is too large; empty if it is not. Unlike converting it, this is cheap
  /// whatever a client has sent.
  public static Optional<String> excess(StreamsGroupHeartbeatRequest.Topology sent) {
    long topics = 0;
    for (StreamsGroupHeartbeatRequest.Subtopology each : sent.subtopologies()) {
      topics += each.sourceTopics().size() + each.repartitionSinkTopics().size();
      topics += each.repartitionSourceTopics().size() + each.stateChangelogTopics().size();
    }
    return excess(sent.subtopologies().size(), topics);
  }

  private static Optional<String> excess(int subtopologies, long topics) {
    return subtopologies <= MAX_SUBTOPOLOGIES && topics <= MAX_TOPICS
        ? Optional.empty()
        : Optional.of(
            "The topology has %d subtopologies with %d topics, but the limits are %d and %d. Split the application."
                .formatted(subtopologies, topics, MAX_SUBTOPOLOGIES, MAX_TOPICS));
  }

  /// Returns why a topology must not use one of these topics; empty if it may use them all.
  public static Optional<String> nameProblem(Collection<String> topics) {
    for (String topic : topics) {
      Optional<String> problem =
          TopicNames.isInternal(topic)
              ? Optional.of("A topology must not use the brokers' own topic " + topic)
              : TopicNames.validationError(topic);
      if (problem.isPresent()) {
        return Optional.of(problem.get() + ".");
      }
    }
    return Optional.empty();
  }

  private static Optional<String> problem(Subtopology subtopology) {
    String id = subtopology.subtopologyId();
    if (subtopology.sourceTopics().isEmpty() && subtopology.repartitionSourceTopics().isEmpty()) {
      return Optional.of("Subtopology " + id + " reads no topic.");
    }
    for (TopicInfo topic : subtopology.stateChangelogTopics()) {
      if (topic.partitions() != 0) {
        return Optional.of(
            "Changelog topic %s asks for %d partitions, but must ask for 0: it gets one for each task."
                .formatted(topic.name(), topic.partitions()));
      }
    }
    for (TopicInfo topic : Topology.internalTopicsOf(subtopology)) {
      if (topic.partitions() < 0) {
        return Optional.of(
            "Topic %s asks for %d partitions.".formatted(topic.name(), topic.partitions()));
      } else if (topic.topicConfigs().stream().map(TopicConfig::key).distinct().count()
          < topic.topicConfigs().size()) {
        return Optional.of("Topic " + topic.name() + " has two values for one setting.");
      }
    }
    for (CopartitionGroup group : subtopology.copartitionGroups()) {
      if (!areIndexes(group.sourceTopics(), subtopology.sourceTopics())
          || !areIndexes(group.repartitionSourceTopics(), subtopology.repartitionSourceTopics())) {
        return Optional.of(
            "A copartition group of subtopology "
                + id
                + " refers to a topic that it does not read.");
      }
    }
    return Optional.empty();
  }

  private static boolean areIndexes(List<Short> indexes, List<?> list) {
    return indexes.stream().allMatch(index -> index >= 0 && index < list.size());
  }

  private static Optional<String> unreachable(Topology topology) {
    Set<String> derived = new PartitionCounts(topology, _ -> 1).derived();
    return topology.subtopologies().values().stream()
        .flatMap(subtopology -> subtopology.repartitionSourceTopics().stream())
        .filter(topic -> !derived.contains(topic.name()))
        .findFirst()
        .map(
            topic ->
                "The partition count of repartition topic "
                    + topic.name()
                    + " cannot be derived: no records reach it from a source topic.");
  }
}
