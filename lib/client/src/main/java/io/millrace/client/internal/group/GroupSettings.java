package io.millrace.client.internal.group;

import io.millrace.client.cluster.Cluster;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a program takes part in a group.
///
/// @param instanceId a name that outlives the process, so that a restart moves no partitions; null
///   for none
/// @param handOver how long a partition that is taken away may be worked on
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

  /// The group, for messages.
  String subject() {
    return "group '" + groupId + "'";
  }

  /// The time that the group is told. It has to be longer than the work: after that, its result is
  /// still to be committed.
  Duration announcedHandOver(Cluster cluster) {
    return handOver.plus(cluster.settings().requestTimeout());
  }
}
