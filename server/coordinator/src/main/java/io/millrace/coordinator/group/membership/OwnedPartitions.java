package io.millrace.coordinator.group.membership;

import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.protocol.Uuid;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The partitions of a member, each with the epoch in which the member got it (KIP-1251).
/// Immutable.
///
/// @param byTopic epochs by partition; no topic without partitions
public record OwnedPartitions(SortedMap<Uuid, SortedMap<Integer, Integer>> byTopic) {
  public static final OwnedPartitions NONE = new OwnedPartitions(Collections.emptySortedMap());

  /// The partitions of an assignment, which the member gets in `epoch`.
  static OwnedPartitions of(Assignment assignment, int epoch) {
    Builder builder = new Builder();
    assignment
        .toMap()
        .forEach(
            (topic, partitions) -> partitions.forEach(each -> builder.put(topic, each, epoch)));
    return builder.build();
  }

  boolean isEmpty() {
    return byTopic.isEmpty();
  }

  boolean contains(Uuid topic, int partition) {
    return epochOf(topic, partition) >= 0;
  }

  /// The epoch in which the member got the partition; -1 if it does not have it.
  public int epochOf(Uuid topic, int partition) {
    @Nullable SortedMap<Integer, Integer> epochs = byTopic.get(topic);
    @Nullable Integer epoch = epochs == null ? null : epochs.get(partition);
    return epoch == null ? -1 : epoch;
  }

  /// Whether the member has any of these partitions.
  boolean containsAnyOf(Assignment others) {
    for (int i = 0; i < others.topicCount(); i++) {
      for (int j = 0; j < others.partitionCount(i); j++) {
        if (contains(others.topic(i), others.partition(i, j))) {
          return true;
        }
      }
    }
    return false;
  }

  /// Whether the member has all of these partitions.
  public boolean containsAllOf(Assignment others) {
    for (int i = 0; i < others.topicCount(); i++) {
      for (int j = 0; j < others.partitionCount(i); j++) {
        if (!contains(others.topic(i), others.partition(i, j))) {
          return false;
        }
      }
    }
    return true;
  }

  /// Whether both have the same partitions; epochs do not count.
  public boolean hasSamePartitions(OwnedPartitions other) {
    return toAssignment().equals(other.toAssignment());
  }

  public Assignment toAssignment() {
    TreeMap<Uuid, List<Integer>> partitions = new TreeMap<>();
    byTopic.forEach((topic, epochs) -> partitions.put(topic, List.copyOf(epochs.keySet())));
    return Assignment.of(partitions);
  }

  /// The same partitions with epoch 0, for a static member that will come back.
  public OwnedPartitions withoutEpochs() {
    return of(toAssignment(), 0);
  }

  /// Collects partitions.
  public static final class Builder {
    private final TreeMap<Uuid, SortedMap<Integer, Integer>> topics = new TreeMap<>();

    public Builder putAll(OwnedPartitions owned) {
      owned.byTopic.forEach((topic, epochs) -> topics(topic).putAll(epochs));
      return this;
    }

    public void put(Uuid topic, int partition, int epoch) {
      topics(topic).put(partition, epoch);
    }

    private SortedMap<Integer, Integer> topics(Uuid topic) {
      return topics.computeIfAbsent(topic, _ -> new TreeMap<>());
    }

    public OwnedPartitions build() {
      return topics.isEmpty() ? NONE : new OwnedPartitions(topics);
    }
  }
}
