package io.millrace.coordinator.group.streams.topology;

import io.millrace.coordinator.group.record.StreamsGroupTopologyValue.CopartitionGroup;
import io.millrace.coordinator.group.record.StreamsGroupTopologyValue.Subtopology;
import io.millrace.coordinator.group.record.StreamsGroupTopologyValue.TopicInfo;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/// Derives the partition counts of the internal topics of a topology.
///
/// A repartition topic without a fixed count gets the highest count among the inputs of the
/// subtopology that writes it. Topics that are joined must then have equal counts, which overrides
/// that. A subtopology has a task for each partition of its largest input, and its changelog topics
/// have a partition for each task.
final class PartitionCounts {
  private final Collection<Subtopology> subtopologies;
  private final ToIntFunction<String> existing;
  private final Map<String, Integer> wanted = new HashMap<>();
  private final Set<String> fixed = new HashSet<>();
  private final Set<String> repartitioned = new HashSet<>();

  /// Derives the counts of the repartition topics.
  ///
  /// @param existing the partition count of a topic; 0 if it does not exist. Source topics exist
  PartitionCounts(Topology topology, ToIntFunction<String> existing) {
    // The result can depend on the order. This is Kafka's, so that topics created there stay valid.
    Map<String, Subtopology> inHashOrder = new HashMap<>();
    topology.value().subtopologies().forEach(each -> inHashOrder.put(each.subtopologyId(), each));
    this.subtopologies = inHashOrder.values();
    this.existing = existing;
    for (Subtopology subtopology : subtopologies) {
      for (TopicInfo topic : subtopology.repartitionSourceTopics()) {
        repartitioned.add(topic.name());
        if (topic.partitions() != 0) {
          fixed.add(topic.name());
          wanted.put(topic.name(), topic.partitions());
        }
      }
    }
    int known;
    do {
      known = wanted.size();
      subtopologies.forEach(this::deriveSinks);
    } while (wanted.size() > known);
  }

  private void deriveSinks(Subtopology subtopology) {
    if (wanted.keySet().containsAll(subtopology.repartitionSinkTopics())) {
      return;
    }
    int count = 0;
    for (String topic : subtopology.sourceTopics()) {
      count = Math.max(count, existing.applyAsInt(topic));
    }
    for (TopicInfo topic : subtopology.repartitionSourceTopics()) {
      count = Math.max(count, wanted(topic.name()));
    }
    if (count > 0) {
      for (String topic : subtopology.repartitionSinkTopics()) {
        wanted.putIfAbsent(topic, count);
      }
    }
  }

  /// The topics whose counts are known.
  Set<String> derived() {
    return wanted.keySet();
  }

  /// Applies the copartition groups, and derives the counts of the changelog topics. Returns a
  /// sentence about topics that are joined although their counts differ.
  Optional<String> complete() {
    for (Subtopology subtopology : subtopologies) {
      for (CopartitionGroup group : subtopology.copartitionGroups()) {
        TreeMap<String, Integer> counts = new TreeMap<>();
        group.sourceTopics().stream()
            .map(i -> subtopology.sourceTopics().get(i))
            .forEach(topic -> counts.put(topic, actual(topic)));
        group.repartitionSourceTopics().stream()
            .map(i -> subtopology.repartitionSourceTopics().get(i).name())
            .forEach(topic -> counts.put(topic, actual(topic)));
        TreeMap<String, Integer> given = new TreeMap<>(counts);
        given.keySet().removeIf(topic -> repartitioned.contains(topic) && !fixed.contains(topic));
        if (given.values().stream().distinct().count() > 1) {
          return Optional.of(
              "Topics that are joined must have the same number of partitions, but they have "
                  + given
                  + ".");
        }
        int count = (given.isEmpty() ? counts : given).values().stream().reduce(0, Math::max);
        counts.keySet().stream()
            .filter(topic -> !given.containsKey(topic))
            .forEach(topic -> wanted.put(topic, count));
      }
    }
    for (Subtopology subtopology : subtopologies) {
      int tasks = taskCount(subtopology);
      subtopology.stateChangelogTopics().forEach(topic -> wanted.put(topic.name(), tasks));
    }
    return Optional.empty();
  }

  int taskCount(Subtopology subtopology) {
    return Topology.inputsOf(subtopology).stream().mapToInt(this::actual).max().orElse(0);
  }

  /// The partition count that an internal topic must have.
  int wanted(String topic) {
    return wanted.getOrDefault(topic, 0);
  }

  /// The partition count that a topic has, or will have once it is created.
  int actual(String topic) {
    int count = existing.applyAsInt(topic);
    return count > 0 ? count : wanted(topic);
  }
}
