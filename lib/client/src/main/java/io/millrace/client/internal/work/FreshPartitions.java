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

/// Starts partitions without a committed offset, as soon as their leaders report where to start. A
/// leader that does not answer holds up neither other leaders' partitions nor the group.
final class FreshPartitions {
  /// How long the group waits for leaders. Those of a new topic are there a moment later.
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /// The callbacks to the work on all partitions.
  interface Owner {
    /// Begins the partitions that have a position. Returns the others, without those that were
    /// taken away meanwhile.
    List<Held> begin(List<Held> given, Map<TopicPartition, Long> positions);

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

  /// Returns after a short time, also if some of them have to begin later.
  void begin(List<Held> fresh) throws InterruptedException {
    beginLater(beginBy(fresh, cluster.host().clock().deadlineIn(PATIENCE)), 0);
  }

  /// Returns the partitions whose leaders have not said by the deadline where to begin.
  private List<Held> beginBy(List<Held> fresh, Deadline deadline) throws InterruptedException {
    List<Held> left = fresh;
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

  private static List<TopicPartition> partitions(List<Held> some) {
    return some.stream().map(each -> each.partition).toList();
  }

  /// Asks each leader in a task of its own, and then those that lead the rest by then.
  private void beginLater(List<Held> left, int failures) {
    Map<Integer, List<Held>> byLeader = new TreeMap<>();
    for (Held each : left) {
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
                    "begin what " + leader + " leads",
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
