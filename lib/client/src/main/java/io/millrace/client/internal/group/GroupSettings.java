package io.millrace.client.internal.group;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.internal.Durations;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings of a group member.
///
/// @param instanceId the instance id for static membership, so that a restart moves no partitions;
///   null for a dynamic member
/// @param handOver how long handlers get to finish when their partition is revoked
public record GroupSettings(
    String groupId,
    List<String> topics,
    @Nullable String instanceId,
    Duration sessionTimeout,
    Duration handOver) {
  public static final Duration SESSION_TIMEOUT = Duration.ofSeconds(45);

  GroupSettings withTopics(List<String> others) {
    return new GroupSettings(groupId, others, instanceId, sessionTimeout, handOver);
  }

  /// Names the group in messages.
  String subject() {
    return "group '" + groupId + "'";
  }

  /// Returns the rebalance timeout. It exceeds `handOver`, to leave time for the final commit.
  Duration rebalanceTimeout(Cluster cluster) {
    return Durations.forProtocol(handOver.plus(cluster.settings().requestTimeout()));
  }
}
