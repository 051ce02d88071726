package io.millrace.client.internal.work;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.Node;
import io.millrace.client.error.ClientException;
import io.millrace.host.Deadline;
import io.millrace.host.StopSignal;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Starts partitions that have no committed offset, as soon as their leaders return a start offset.
/// An unresponsive leader blocks neither other leaders' partitions nor the group.
final class FreshPartitions {
  /// How long the rebalance waits for leaders. A new topic's leaders take a moment to appear.
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /// Callbacks to the group work.
  interface Owner {
    /// Starts the partitions that have a position. Returns the others that are still assigned.
    List<AssignedPartition> begin(
        List<AssignedPartition> given, Map<TopicPartition, Long> positions);

    void failed(ClientException reason);
  }

  private final Cluster cluster;
  private final Start start;
  private final StopSignal stop;
  private final Owner owner;

  FreshPartitions(Cluster cluster, Start start, StopSignal stop, Owner owner) {
    this.cluster = cluster;
    this.start = start;
    this.stop = stop;
    this.owner = owner;
  }

  /// Starts the partitions. Returns quickly; those that are not ready start in the background.
  void begin(List<AssignedPartition> fresh) throws InterruptedException {
    beginLater(beginBy(fresh, cluster.host().clock().deadlineIn(PATIENCE)), 0);
  }

  /// Returns the partitions whose leaders have not returned a start offset by the deadline.
  private List<AssignedPartition> beginBy(List<AssignedPartition> fresh, Deadline deadline)
      throws InterruptedException {
    List<AssignedPartition> left = fresh;
    for (int failures = 0; !left.isEmpty(); failures++) {
      left = owner.begin(left, start.of(partitions(left), deadline));
      if (left.isEmpty() || cluster.host().clock().isPast(deadline)) {
        return left;
      } else if (stop.await(cluster.pause(failures))) {
        return List.of();
      }
    }
    return left;
  }

  private static List<TopicPartition> partitions(List<AssignedPartition> some) {
    return some.stream().map(each -> each.partition).toList();
  }

  /// Queries each leader in its own task, and retries the remaining partitions with their current
  /// leaders.
  private void beginLater(List<AssignedPartition> left, int failures) {
    Map<Integer, List<AssignedPartition>> byLeader = new TreeMap<>();
    for (AssignedPartition each : left) {
      Node leader = cluster.leader(each.partition);
      byLeader
          .computeIfAbsent(leader == null ? -1 : leader.id(), id -> new ArrayList<>())
          .add(each);
    }
    byLeader.forEach(
        (leader, some) ->
            cluster
                .host()
                .tasks()
                .start(
                    "start partitions of leader " + leader,
                    () -> {
                      if (stop.await(cluster.pause(failures))) {
                        return;
                      }
                      try {
                        var found = start.of(partitions(some), Deadline.NEVER);
                        beginLater(owner.begin(some, found), failures + 1);
                      } catch (ClientException e) {
                        owner.failed(e);
                      }
                    }));
  }
}
