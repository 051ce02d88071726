package io.millrace.client.cluster;

import io.millrace.client.error.ClientException;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.MetadataResponse;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// A topic's most recent metadata.
///
/// @param id the topic id, which changes when the topic is deleted and recreated
/// @param partitions the partitions, ordered by index
public record TopicView(String name, Uuid id, boolean isInternal, List<Partition> partitions) {
  /// A partition's leader and replicas.
  ///
  /// @param leader the leader's broker id; -1 if there is no leader
  /// @param leaderEpoch increases with every leader change
  public record Partition(
      int leader, int leaderEpoch, List<Integer> replicas, List<Integer> inSync) {
    static final Partition UNKNOWN = new Partition(-1, -1, List.of(), List.of());
  }

  /// Returns the partition with this index, or a leaderless placeholder if it does not exist.
  public Partition partition(int index) {
    return index >= 0 && index < partitions.size() ? partitions.get(index) : Partition.UNKNOWN;
  }

  /// Returns the `TopicPartition` for this index.
  ///
  /// @throws ClientException.Refused if the partition does not exist
  public TopicPartition named(int index) {
    if (index < 0 || index >= partitions.size()) {
      throw noPartition(index);
    }
    return new TopicPartition(name, index);
  }

  public ClientException noPartition(int index) {
    return new ClientException.Refused(
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        "topic '%s' has partitions 0 to %d; partition %d does not exist"
            .formatted(name, partitions.size() - 1, index));
  }

  /// Converts a topic of a Metadata response.
  public static TopicView of(MetadataResponse.MetadataResponseTopic topic) {
    SortedMap<Integer, Partition> partitions = new TreeMap<>();
    topic
        .partitions()
        .forEach(
            partition ->
                partitions.put(
                    partition.partitionIndex(),
                    new Partition(
                        partition.leaderId(),
                        partition.leaderEpoch(),
                        partition.replicaNodes(),
                        partition.isrNodes())));
    return new TopicView(
        String.valueOf(topic.name()),
        topic.topicId(),
        topic.isInternal(),
        List.copyOf(partitions.values()));
  }
}
