package io.millrace.protocol;

import org.jspecify.annotations.Nullable;

/// A partition: a topic, and the index of the partition in it, from 0.
public record TopicPartition(String topic, int partition) implements Comparable<TopicPartition> {
  @Override
  public int compareTo(TopicPartition other) {
    int byTopic = topic.compareTo(other.topic);
    return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
  }

  /// `<topic>-<partition>`, which is also the name of the partition's directory.
  @Override
  public String toString() {
    return topic + "-" + partition;
  }

  /// With a record's default hash, `a1-31` and `a2-0` collide, as do most partitions of topics with
  /// numbered names.
  @Override
  public int hashCode() {
    return topic.hashCode() * 0x9e3779b1 + partition;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TopicPartition that
        && partition == that.partition
        && topic.equals(that.topic);
  }
}
