package io.millrace.broker.api;

import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Optional;

/// The leaders and offline replicas of partitions, as a client at one listener sees them.
public final class Leaders {
  private Leaders() {}

  /// Whether a client on `listener` can reach the leader.
  public static ErrorCode error(ClusterImage image, Partition partition, String listener) {
    Optional<Broker> leader = image.broker(partition.leader()).filter(broker -> !broker.fenced());
    if (leader.isEmpty()) {
      return ErrorCode.LEADER_NOT_AVAILABLE;
    }
    return leader.get().endpoint(listener).isEmpty()
        ? ErrorCode.LISTENER_NOT_FOUND
        : ErrorCode.NONE;
  }

  /// The leader for the client, or none if the client cannot reach it.
  public static int leaderFor(Partition partition, ErrorCode error) {
    return error == ErrorCode.NONE ? partition.leader() : Partition.NO_LEADER;
  }

  /// The replicas whose brokers are not alive, or have no address at `listener`.
  public static List<Integer> offline(ClusterImage image, Partition partition, String listener) {
    return partition.replicas().stream()
        .filter(
            id ->
                image
                    .broker(id)
                    .map(broker -> broker.fenced() || broker.endpoint(listener).isEmpty())
                    .orElse(true))
        .toList();
  }
}
