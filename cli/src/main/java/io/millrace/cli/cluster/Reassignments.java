package io.millrace.cli.cluster;

import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.Placement;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ListPartitionReassignmentsResponse.OngoingPartitionReassignment;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Starts and tracks reassignments, for a command that polls until they are complete.
final class Reassignments {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /// The number of polls for which a requested reassignment counts as in progress, whatever the
  /// brokers report.
  private static final int POLLS = 20;

  private final ClusterOperations client;
  private final boolean changesFactor;

  /// The remaining polls of each requested reassignment. A broker's topic metadata may not yet show
  /// that a reassignment has completed, and it must not be requested again.
  private final Map<TopicPartition, Integer> ordered = new HashMap<>();

  private Map<TopicPartition, OngoingPartitionReassignment> moves = Map.of();

  /// The new replicas of a partition; empty to cancel the reassignment.
  record Target(TopicPartition partition, List<Integer> replicas) {}

  /// @param changesFactor whether the replication factor may change
  Reassignments(ClusterOperations client, boolean changesFactor) {
    this.client = client;
    this.changesFactor = changesFactor;
  }

  /// Returns the partitions that are being reassigned. Call it once per poll, before describing the
  /// topics.
  Set<TopicPartition> inProgress() throws IOException {
    ordered.replaceAll((_, polls) -> polls - 1);
    ordered.values().removeIf(polls -> polls == 0);
    Set<TopicPartition> moving = new HashSet<>(ordered.keySet());
    moves = client.describeReassignments();
    moving.addAll(moves.keySet());
    return moving;
  }

  /// The reassignments that the controller listed at the last [#inProgress].
  Map<TopicPartition, OngoingPartitionReassignment> moves() {
    return moves;
  }

  /// Cancels the reassignments that would add replicas to a broker.
  void cancelTo(int broker) throws IOException {
    Map<TopicPartition, List<Integer>> cancelled = new TreeMap<>();
    client
        .reassignments()
        .forEach(
            (partition, added) -> {
              if (added.contains(broker)) {
                cancelled.put(partition, List.of());
              }
            });
    client.reassign(cancelled, changesFactor, Placement.FREE);
  }

  void order(List<Target> targets) throws IOException {
    Map<TopicPartition, List<Integer>> replicas = new TreeMap<>();
    for (Target target : targets) {
      ordered.put(target.partition(), POLLS);
      replicas.put(target.partition(), target.replicas());
    }
    try {
      client.reassign(replicas, changesFactor, Placement.FREE);
    } catch (ClusterOperations.RefusedException e) {
      // The next plan leaves out a topic that was deleted meanwhile.
      if (e.error() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
        throw e;
      }
    }
  }

  /// Waits until it is time for the next look.
  void pause() throws InterruptedException {
    Thread.sleep(POLL_INTERVAL);
  }
}
