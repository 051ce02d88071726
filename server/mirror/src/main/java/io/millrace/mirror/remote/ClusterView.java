package io.millrace.mirror.remote;

import io.millrace.host.Net;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.protocol.message.MetadataResponse.MetadataResponseBroker;
import io.millrace.protocol.message.MetadataResponse.MetadataResponsePartition;
import io.millrace.protocol.message.MetadataResponse.MetadataResponseTopic;
import java.io.IOException;
import java.util.Comparator;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The metadata of a cluster, as a client sees them.
///
/// @param responder a broker that was reachable
/// @param topics each with its partitions in order
public record ClusterView(
    String clusterId,
    int responder,
    SortedMap<Integer, Net.Endpoint> brokers,
    SortedMap<String, MetadataResponseTopic> topics) {
  static final int VERSION = 12;
  static final MetadataRequest REQUEST = MetadataRequest.builder().topics(null).build();

  static ClusterView of(MetadataResponse response, Predicate<MetadataResponseBroker> hasResponded)
      throws IOException {
    SortedMap<Integer, Net.Endpoint> brokers = new TreeMap<>();
    response
        .brokers()
        .forEach(each -> brokers.put(each.nodeId(), new Net.Endpoint(each.host(), each.port())));
    if (brokers.isEmpty()) {
      throw new IOException("the cluster has no broker in service");
    }
    SortedMap<String, MetadataResponseTopic> topics = new TreeMap<>();
    for (MetadataResponseTopic topic : response.topics()) {
      var sorted =
          topic.partitions().stream()
              .sorted(Comparator.comparingInt(MetadataResponsePartition::partitionIndex));
      topics.put(
          Objects.requireNonNullElse(topic.name(), ""),
          topic.toBuilder().partitions(sorted.toList()).build());
    }
    int responder =
        response.brokers().stream()
            .filter(hasResponded)
            .findFirst()
            .orElse(response.brokers().getFirst())
            .nodeId();
    return new ClusterView(
        Objects.requireNonNullElse(response.clusterId(), ""), responder, brokers, topics);
  }

  /// Returns a partition if it has a leader, otherwise null.
  public @Nullable MetadataResponsePartition findLed(TopicPartition name) {
    MetadataResponseTopic topic = topics.get(name.topic());
    MetadataResponsePartition found =
        topic == null || name.partition() >= topic.partitions().size()
            ? null
            : topic.partitions().get(name.partition());
    return found != null && brokers.containsKey(found.leaderId()) ? found : null;
  }

  public MetadataResponsePartition led(TopicPartition name) throws IOException {
    MetadataResponsePartition found = findLed(name);
    if (found == null) {
      throw new IOException(name + " has no leader in cluster " + clusterId);
    }
    return found;
  }
}
