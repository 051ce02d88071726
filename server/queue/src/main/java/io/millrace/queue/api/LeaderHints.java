package io.millrace.queue.api;

import io.millrace.broker.api.Leaders;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.protocol.RawTaggedField;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Tells a client where partitions have moved, so that it need not ask for metadata first
/// (KIP-951).
final class LeaderHints {
  private final ClusterImage image;
  private final String listener;
  private final Set<Integer> leaders = new TreeSet<>();

  /// The constructor of a response's leader entry.
  @FunctionalInterface
  interface LeaderEntry<T> {
    T of(int leaderId, int leaderEpoch, List<RawTaggedField> tags);
  }

  /// The constructor of a response's node entry.
  @FunctionalInterface
  interface NodeEntry<T> {
    T of(int nodeId, String host, int port, @Nullable String rack, List<RawTaggedField> tags);
  }

  LeaderHints(ClusterImage image, String listener) {
    this.image = image;
    this.listener = listener;
  }

  /// Returns the current leader if the error sends the client elsewhere. Otherwise both numbers are
  /// -1.
  <T> T leaderOf(SharePartitionKey key, ErrorCode error, LeaderEntry<T> entry) {
    Partition partition =
        error == ErrorCode.NOT_LEADER_OR_FOLLOWER
            ? image.topic(key.topicId()).map(topic -> topic.partition(key.partition())).orElse(null)
            : null;
    if (partition == null || Leaders.error(image, partition, listener) != ErrorCode.NONE) {
      return entry.of(-1, -1, List.of());
    }
    leaders.add(partition.leader());
    return entry.of(partition.leader(), partition.leaderEpoch(), List.of());
  }

  /// The addresses of the leaders that were returned.
  <T> List<T> nodes(NodeEntry<T> entry) {
    List<T> nodes = new ArrayList<>();
    for (int id : leaders) {
      Broker broker = image.broker(id).orElseThrow();
      Broker.Endpoint address = broker.endpoint(listener).orElseThrow();
      nodes.add(
          entry.of(id, address.host(), address.port(), broker.rack().orElse(null), List.of()));
    }
    return nodes;
  }
}
