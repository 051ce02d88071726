package io.millrace.coordinator.group.streams.topology;

import io.millrace.coordinator.group.context.RecordSizes;
import io.millrace.coordinator.group.record.StreamsGroupTopologyValue.Subtopology;
import io.millrace.coordinator.group.record.StreamsGroupTopologyValue.TopicInfo;
import io.millrace.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.millrace.protocol.message.CreateTopicsRequest.CreatableTopicConfig;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse.Status;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// A topology compared with the topics of the cluster at one moment. Immutable.
///
/// @param problem why the group cannot run; null if it is ready
/// @param taskCounts by subtopology; empty unless it is ready
/// @param missing the internal topics to create
public record ResolvedTopology(
    @Nullable Status problem, SortedMap<String, Integer> taskCounts, List<CreatableTopic> missing) {
  /// The maximum number of partitions that a topology reads, and therefore also of its tasks.
  public static final int MAX_PARTITIONS = 50_000;

  /// The size in the log of a task in a member's target and current assignment.
  private static final int TASK_BYTES = 12;

  /// The number of lists in those records that may name a subtopology.
  private static final int LISTS = 6;

  /// Compares a topology with the topics that exist.
  ///
  /// @param existing the partition count of a topic; 0 if it does not exist
  /// @param maxRecordBytes the space in the log for the tasks of a member, which may get them all
  public static ResolvedTopology of(
      Topology topology, ToIntFunction<String> existing, long maxRecordBytes) {
    Optional<String> invalid = TopologyChecks.problem(topology);
    if (invalid.isPresent()) {
      return incorrect(invalid.get());
    }
    TreeSet<String> absent = new TreeSet<>();
    topology.subtopologies().values().forEach(each -> absent.addAll(each.sourceTopics()));
    absent.removeIf(topic -> existing.applyAsInt(topic) > 0);
    if (!absent.isEmpty()) {
      return notReady(
          StreamsStatus.MISSING_SOURCE_TOPICS.with(
              "These source topics do not exist: " + StreamsStatus.firstOf(absent) + "."),
          List.of());
    }
    PartitionCounts counts = new PartitionCounts(topology, existing);
    return counts
        .complete()
        .or(() -> excess(topology, counts, maxRecordBytes))
        .map(ResolvedTopology::incorrect)
        .orElseGet(() -> withInternalTopics(topology, counts, existing));
  }

  private static Optional<String> excess(
      Topology topology, PartitionCounts counts, long maxRecordBytes) {
    long partitions = 0;
    long bytes = 0;
    for (Subtopology subtopology : topology.subtopologies().values()) {
      partitions += Topology.inputsOf(subtopology).stream().mapToLong(counts::actual).sum();
      bytes +=
          (long) TASK_BYTES * counts.taskCount(subtopology)
              + LISTS * (RecordSizes.ofText(subtopology.subtopologyId()) + 8);
    }
    if (partitions > MAX_PARTITIONS) {
      return Optional.of(
          "The topology reads %d partitions, but the limit is %d. Split the application."
              .formatted(partitions, MAX_PARTITIONS));
    }
    return bytes <= maxRecordBytes
        ? Optional.empty()
        : Optional.of(
            "The tasks of the topology need a record of %d bytes, but only %d are available. Raise max.message.bytes of __consumer_offsets."
                .formatted(bytes, maxRecordBytes));
  }

  private static ResolvedTopology withInternalTopics(
      Topology topology, PartitionCounts counts, ToIntFunction<String> existing) {
    TreeMap<String, CreatableTopic> missing = new TreeMap<>();
    TreeMap<String, Integer> taskCounts = new TreeMap<>();
    for (Subtopology subtopology : topology.subtopologies().values()) {
      taskCounts.put(subtopology.subtopologyId(), counts.taskCount(subtopology));
      for (TopicInfo topic : Topology.internalTopicsOf(subtopology)) {
        int wanted = counts.wanted(topic.name());
        int found = existing.applyAsInt(topic.name());
        if (found == 0) {
          missing.put(topic.name(), creatable(topic, wanted));
        } else if (found != wanted) {
          return incorrect(
              "Internal topic %s has %d partitions, but the topology needs %d. Reset the application with kafka-streams-application-reset.sh."
                  .formatted(topic.name(), found, wanted));
        }
      }
    }
    return missing.isEmpty()
        ? new ResolvedTopology(null, taskCounts, List.of())
        : notReady(
            StreamsStatus.MISSING_INTERNAL_TOPICS.with(
                "These internal topics do not exist yet: "
                    + StreamsStatus.firstOf(missing.keySet())
                    + "."),
            List.copyOf(missing.values()));
  }

  private static CreatableTopic creatable(TopicInfo topic, int partitions) {
    return CreatableTopic.builder()
        .name(topic.name())
        .numPartitions(partitions)
        .replicationFactor(topic.replicationFactor() == 0 ? -1 : topic.replicationFactor())
        .configs(
            topic.topicConfigs().stream()
                .map(
                    each ->
                        CreatableTopicConfig.builder().name(each.key()).value(each.value()).build())
                .toList())
        .build();
  }

  private static ResolvedTopology incorrect(String detail) {
    return notReady(StreamsStatus.INCORRECTLY_PARTITIONED_TOPICS.with(detail), List.of());
  }

  private static ResolvedTopology notReady(Status problem, List<CreatableTopic> missing) {
    return new ResolvedTopology(problem, Collections.emptySortedMap(), missing);
  }

  public boolean isReady() {
    return problem == null;
  }

  /// The number of tasks of a subtopology; 0 if there is no such subtopology.
  public int taskCount(String subtopology) {
    return taskCounts.getOrDefault(subtopology, 0);
  }
}
