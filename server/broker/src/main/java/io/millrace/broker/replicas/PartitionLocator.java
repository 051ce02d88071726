package io.millrace.broker.replicas;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.metadata.Topic;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.replication.HostedPartition;
import io.millrace.replication.LedPartition;
import io.millrace.replication.PartitionKey;
import io.millrace.replication.Partitions;
import java.util.Optional;

/// Finds the partitions named in requests, among those that this broker leads or follows.
public final class PartitionLocator {
  private final Partitions partitions;
  private final ClusterMetadata metadata;

  public PartitionLocator(Partitions partitions, ClusterMetadata metadata) {
    this.partitions = partitions;
    this.metadata = metadata;
  }

  /// The partition, if this broker leads it. A topic may have been deleted and created again: a
  /// partition found by the topic's name must belong to the current topic.
  public Optional<LedPartition> find(PartitionKey key) {
    Optional<LedPartition> found = partitions.find(key);
    return key.isById() ? found : found.filter(led -> isCurrent(key.topic(), led));
  }

  /// The partition, if this broker leads or follows it. For tools that look at one replica.
  public Optional<HostedPartition> findHosted(PartitionKey key) {
    Optional<HostedPartition> found = partitions.findHosted(key);
    return key.isById() ? found : found.filter(hosted -> isCurrent(key.topic(), hosted));
  }

  private boolean isCurrent(String topic, HostedPartition hosted) {
    return metadata
        .committed()
        .topic(topic)
        .filter(now -> now.id().equals(hosted.topicId()))
        .isPresent();
  }

  /// The error for a partition that [#find] does not find: it does not exist, or another broker
  /// leads it.
  public ErrorCode whyMissing(PartitionKey key) {
    Optional<Topic> topic =
        key.isById()
            ? metadata.committed().topic(key.topicId())
            : metadata.committed().topic(key.topic());
    if (topic.isEmpty() && key.isById()) {
      return ErrorCode.UNKNOWN_TOPIC_ID;
    }
    if (topic.isEmpty() || topic.get().partition(key.partition()) == null) {
      return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }
    return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  }
}
