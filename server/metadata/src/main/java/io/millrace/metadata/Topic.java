package io.millrace.metadata;

import io.millrace.metadata.record.TopicRecord;
import io.millrace.protocol.Uuid;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// A topic and its partitions, by index.
public record Topic(String name, Uuid id, PSortedMap<Integer, Partition> partitions) {
  public static Topic empty(String name, Uuid id) {
    return new Topic(name, id, TreePMap.empty());
  }

  public int partitionCount() {
    return partitions.size();
  }

  /// The partition with that index, null if there is none.
  public @Nullable Partition partition(int index) {
    return partitions.get(index);
  }

  /// The replication factor of the first partition ([Partition#replicationFactor]).
  public int replicationFactor() {
    Partition first = partitions.get(0);
    return first == null ? 0 : first.replicationFactor();
  }

  public Topic with(int index, Partition partition) {
    return new Topic(name, id, partitions.plus(index, partition));
  }

  /// Whether a partition has an eligible leader replica that is not in sync, or a last known
  /// leader.
  boolean hasElr() {
    return partitions.values().stream()
        .anyMatch(each -> !each.elr().isEmpty() || !each.lastKnownElr().isEmpty());
  }

  /// The topic without eligible leader replicas.
  Topic withoutElr() {
    PSortedMap<Integer, Partition> cleared = partitions;
    for (Map.Entry<Integer, Partition> entry : partitions.entrySet()) {
      cleared = cleared.plus(entry.getKey(), entry.getValue().withoutElr());
    }
    return new Topic(name, id, cleared);
  }

  /// The record that creates the topic, without partitions.
  public TopicRecord toRecord() {
    return TopicRecord.builder().name(name).topicId(id).build();
  }
}
