package io.millrace.client.internal.queue;

import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;

/// A partition of one incarnation of a topic. Share groups address topics by id.

public record QueuePartition(Uuid topicId, TopicPartition name)
    implements Comparable<QueuePartition> {
  int index() {
    return name.partition();
  }

  @Override
  public int compareTo(QueuePartition other) {
    int byTopic = topicId.compareTo(other.topicId);
    return byTopic != 0 ? byTopic : Integer.compare(index(), other.index());
  }
}
