package io.millrace.ops.offset;

import io.millrace.client.Client;
import io.millrace.client.cluster.TopicView;
import io.millrace.protocol.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/// Lists the partitions of topics, and counts their records.
public final class Partitions {
  /// Shown in place of an offset or a size. Brokers that are down report nothing, and sizes need
  /// `DESCRIBE` on the cluster.
  public static final long UNKNOWN = -1;

  private Partitions() {}

  public static List<TopicPartition> of(TopicView topic) {
    List<TopicPartition> partitions = new ArrayList<>();
    for (int i = 0; i < topic.partitions().size(); i++) {
      partitions.add(new TopicPartition(topic.name(), i));
    }
    return partitions;
  }

  /// Returns the partitions that have a leader. Listing the offsets of the others would time out,
  /// and fail a command just because a node is down.
  public static List<TopicPartition> withLeader(Collection<TopicView> topics) {
    return topics.stream()
        .flatMap(
            topic ->
                of(topic).stream().filter(each -> topic.partition(each.partition()).leader() >= 0))
        .toList();
  }

  /// Returns the record count of each partition that has a leader. Requests are batched by leader.
  public static Map<TopicPartition, Long> records(Client client, Collection<TopicView> topics) {
    List<TopicPartition> partitions = withLeader(topics);
    Map<TopicPartition, Long> records = client.admin().offsets().end(partitions);
    client
        .admin()
        .offsets()
        .start(partitions)
        .forEach((partition, start) -> records.merge(partition, -start, Long::sum));
    return records;
  }

  /// Sums the values of a topic's partitions.
  public static long sum(TopicView topic, Map<TopicPartition, Long> values) {
    return of(topic).stream().mapToLong(each -> values.getOrDefault(each, 0L)).sum();
  }

  /// Returns the size of a topic on disk; [#UNKNOWN] if no broker has reported a part of it.
  public static long bytes(TopicView topic, Map<TopicPartition, Long> sizes) {
    return of(topic).stream().anyMatch(sizes::containsKey) ? sum(topic, sizes) : UNKNOWN;
  }
}
