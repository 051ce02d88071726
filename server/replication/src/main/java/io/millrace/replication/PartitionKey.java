package io.millrace.replication;

import io.millrace.protocol.Uuid;

/// The name of a partition in a request. Newer versions use the topic id, and `topic` is empty.
/// Older versions use the topic name, and `topicId` is zero.
public record PartitionKey(Uuid topicId, String topic, int partition, boolean isById) {
  public static PartitionKey byId(Uuid topicId, int partition) {
    return new PartitionKey(topicId, "", partition, true);
  }

  public static PartitionKey byName(String topic, int partition) {
    return new PartitionKey(Uuid.ZERO, topic, partition, false);
  }
}
