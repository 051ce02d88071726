package io.millrace.cli.cluster;

import io.millrace.cli.cluster.Reassignments.Target;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeClusterResponse.DescribeClusterBroker;
import io.millrace.protocol.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponsePartition;
import io.millrace.protocol.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic;
import io.millrace.protocol.message.ListPartitionReassignmentsResponse.OngoingPartitionReassignment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// Chooses the brokers for additional replicas of partitions that have too few ([Successors]).
final class ReplicatePlan {
  private final int factor;
  private final long staying;
  private final Successors successors;
  private final Set<TopicPartition> inProgress;
  private final Map<TopicPartition, OngoingPartitionReassignment> moves;
  private final List<Target> targets = new ArrayList<>();
  private final Set<Integer> running = new HashSet<>();
  private final SortedSet<Integer> missing = new TreeSet<>();
  private int lacking;
  private int waiting;
  private boolean needsMoreBrokers;

  ReplicatePlan(
      int factor,
      Collection<DescribeClusterBroker> brokers,
      List<DescribeTopicPartitionsResponseTopic> topics,
      Set<TopicPartition> inProgress,
      Map<TopicPartition, OngoingPartitionReassignment> moves) {
    this(factor, brokers, topics, inProgress, moves, Set.of());
  }

  /// @param factor how many replicas each partition is to have at least
  /// @param inProgress partitions that are being reassigned, which are left alone
  /// @param moves the replicas that these gain and lose
  /// @param full brokers that get replicas only if there are too few others
  ReplicatePlan(
      int factor,
      Collection<DescribeClusterBroker> brokers,
      List<DescribeTopicPartitionsResponseTopic> topics,
      Set<TopicPartition> inProgress,
      Map<TopicPartition, OngoingPartitionReassignment> moves,
      Set<Integer> full) {
    this.moves = moves;
    this.factor = factor;
    this.staying = brokers.stream().filter(Successors::takesReplicas).count();
    this.inProgress = inProgress;
    this.successors = new Successors(brokers, topics);
    successors.avoid(full);
    brokers.stream()
        .filter(broker -> !broker.isFenced())
        .forEach(broker -> running.add(broker.brokerId()));
    for (DescribeTopicPartitionsResponseTopic topic : topics) {
      topic.partitions().forEach(partition -> plan(ClusterOperations.name(topic), partition));
    }
  }

  private void plan(String topic, DescribeTopicPartitionsResponsePartition partition) {
    TopicPartition name = new TopicPartition(topic, partition.partitionIndex());
    List<Integer> replicas = new ArrayList<>(partition.replicaNodes());
    OngoingPartitionReassignment move = moves.get(name);
    // A move may end or be cancelled, so the lower of its two replication factors counts.
    int passing =
        move == null ? 0 : Math.max(move.addingReplicas().size(), move.removingReplicas().size());
    int settled = replicas.size() - passing;
    if (settled >= factor && partition.isrNodes().size() >= factor) {
      return;
    }
    lacking++;
    if (inProgress.contains(name) || replicas.size() >= factor) {
      if (replicas.stream().filter(running::contains).count() < factor) {
        waiting++;
        replicas.removeIf(running::contains);
        missing.addAll(replicas);
      }
      return;
    }
    if (staying < factor) {
      needsMoreBrokers = true;
      return;
    }
    while (replicas.size() < factor) {
      replicas.add(successors.choose(replicas).orElseThrow());
    }
    targets.add(new Target(name, List.copyOf(replicas)));
  }

  /// The number of partitions that have too few in-sync replicas.
  int lacking() {
    return lacking;
  }

  /// The number of brokers that take new replicas.
  long staying() {
    return staying;
  }

  /// Whether a partition needs new replicas, and too few brokers take them.
  boolean needsMoreBrokers() {
    return needsMoreBrokers;
  }

  List<Target> targets() {
    return targets;
  }

  /// Whether no progress is possible until a broker of [#missing] runs again.
  boolean isStuck() {
    return lacking > 0 && waiting == lacking;
  }

  /// The stopped brokers without which partitions have too few replicas.
  SortedSet<Integer> missing() {
    return missing;
  }
}
