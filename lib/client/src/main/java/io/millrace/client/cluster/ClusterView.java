package io.millrace.client.cluster;

import io.millrace.host.Net;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A snapshot of the client's metadata of a cluster. Immutable.
///
/// @param topics by name, those that somebody has asked for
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

  /// The addresses of the nodes, in a list that the caller may change.
  List<Net.Endpoint> endpoints() {
    List<Net.Endpoint> all = new ArrayList<>();
    nodes.values().forEach(node -> all.add(node.endpoint()));
    return all;
  }

  /// The id of a topic; zero if it is not known.
  public Uuid topicId(String name) {
    TopicView topic = topics.get(name);
    return topic == null ? Uuid.ZERO : topic.id();
  }

  /// The node that leads a partition; null if none is known.
  public @Nullable Node leader(TopicPartition partition) {
    TopicView topic = topics.get(partition.topic());
    return topic == null ? null : nodes.get(topic.partition(partition.partition()).leader());
  }

  /// This view with what another one says. A leader of an older epoch does not come back: nodes
  /// hear of changes at different times.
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

  /// This view without a topic.
  ClusterView without(String name) {
    NavigableMap<String, TopicView> rest = new TreeMap<>(topics);
    rest.remove(name);
    return new ClusterView(clusterId, controller, nodes, rest);
  }

  /// This view with a leader that a node has named while it refused a request (KIP-951).
  ///
  /// @param id of the topic that was asked for. Another one may have its name by now, whose epochs
  ///   start over: with one of the old topic, no later leader would be believed.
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
