package io.millrace.client.cluster;

import io.millrace.client.error.ClientException;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.MetadataResponse;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// A topic as the cluster described it last.
///
/// @param id changes when a topic is deleted and recreated under its name
/// @param partitions by index
public record TopicView(String name, Uuid id, boolean isInternal, List<Partition> partitions) {
  /// The leader and the replicas of a partition.
  ///
  /// @param leader the id of the node that leads, -1 if there is none
  /// @param leaderEpoch grows with every leader
  public record Partition(
      int leader, int leaderEpoch, List<Integer> replicas, List<Integer> inSync) {
    static final Partition UNKNOWN = new Partition(-1, -1, List.of(), List.of());
  }

  /// The partition of this index; one without a leader if it is not there.
  public Partition partition(int index) {
    return index >= 0 && index < partitions.size() ? partitions.get(index) : Partition.UNKNOWN;
  }

  /// The partition of this index, by which others know it.
  ///
  /// @throws ClientException.Refused if it is not there
  public TopicPartition named(int index) {
    if (index < 0 || index >= partitions.size()) {
      throw noPartition(index);
    }
    return new TopicPartition(name, index);
  }

  public ClientException noPartition(int index) {
    return new ClientException.Refused(
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        "topic '%s' has partitions 0 to %d; %d is none"
            .formatted(name, partitions.size() - 1, index));
  }

  /// The topic in a response to Metadata.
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
