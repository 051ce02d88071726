package io.millrace.client.cluster;

import io.millrace.host.Net;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// An immutable snapshot of the client's cluster metadata.
///
/// @param topics the topics that the client has requested, by name
public record ClusterView(
    @Nullable String clusterId,
    int controller,
    NavigableMap<Integer, Node> nodes,
    NavigableMap<String, TopicView> topics) {
  static final ClusterView EMPTY = new ClusterView(null, -1, new TreeMap<>(), new TreeMap<>());

  public @Nullable TopicView topic(String name) {
    return topics.get(name);
  }

  public @Nullable TopicView topic(Uuid id) {
    for (TopicView topic : topics.values()) {
      if (topic.id().equals(id)) {
        return topic;
      }
    }
    return null;
  }

  /// Returns the brokers' addresses in a new, mutable list.
  List<Net.Endpoint> endpoints() {
    List<Net.Endpoint> all = new ArrayList<>();
    nodes.values().forEach(node -> all.add(node.endpoint()));
    return all;
  }

  /// Returns a topic's id, or zero if it is unknown.
  public Uuid topicId(String name) {
    TopicView topic = topics.get(name);
    return topic == null ? Uuid.ZERO : topic.id();
  }

  /// Returns a partition's leader, or null if it is unknown.
  public @Nullable Node leader(TopicPartition partition) {
    TopicView topic = topics.get(partition.topic());
    return topic == null ? null : nodes.get(topic.partition(partition.partition()).leader());
  }

  /// Returns this view merged with an update. A leader with an older epoch is ignored, because
  /// brokers learn of changes at different times.
  ClusterView with(ClusterView news) {
    NavigableMap<String, TopicView> merged = new TreeMap<>(topics);
    news.topics.forEach((name, topic) -> merged.merge(name, topic, ClusterView::newer));
    return new ClusterView(news.clusterId, news.controller, news.nodes, merged);
  }

  private static TopicView newer(TopicView old, TopicView now) {
    if (!old.id().equals(now.id())) {
      return now;
    }
    List<TopicView.Partition> partitions = new ArrayList<>();
    for (int i = 0; i < now.partitions().size(); i++) {
      TopicView.Partition before = old.partition(i);
      TopicView.Partition after = now.partitions().get(i);
      partitions.add(before.leaderEpoch() > after.leaderEpoch() ? before : after);
    }
    return new TopicView(now.name(), now.id(), now.isInternal(), List.copyOf(partitions));
  }

  /// Returns this view without a topic.
  ClusterView without(String name) {
    NavigableMap<String, TopicView> rest = new TreeMap<>(topics);
    rest.remove(name);
    return new ClusterView(clusterId, controller, nodes, rest);
  }

  /// Returns this view with a leader hint from an error response (KIP-951).
  ///
  /// @param id the id of the requested topic. The topic may have been recreated since, which
  ///   restarts its epochs; an epoch of the old topic would then make every later leader look
  ///   stale.
  ClusterView withLeader(TopicPartition partition, Uuid id, int leader, int epoch) {
    TopicView topic = topics.get(partition.topic());
    if (topic == null
        || !topic.id().equals(id)
        || partition.partition() >= topic.partitions().size()
        || topic.partition(partition.partition()).leaderEpoch() >= epoch) {
      return this;
    }
    List<TopicView.Partition> partitions = new ArrayList<>(topic.partitions());
    TopicView.Partition old = topic.partition(partition.partition());
    partitions.set(
        partition.partition(),
        new TopicView.Partition(leader, epoch, old.replicas(), old.inSync()));
    NavigableMap<String, TopicView> changed = new TreeMap<>(topics);
    changed.put(
        topic.name(),
        new TopicView(topic.name(), topic.id(), topic.isInternal(), List.copyOf(partitions)));
    return new ClusterView(clusterId, controller, nodes, changed);
  }
}
