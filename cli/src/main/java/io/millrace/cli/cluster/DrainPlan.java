package io.millrace.cli.cluster;

import io.millrace.cli.cluster.Reassignments.Target;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeClusterResponse.DescribeClusterBroker;
import io.millrace.protocol.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponsePartition;
import io.millrace.protocol.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Chooses the brokers that take over the replicas of a drained broker ([Successors]). Each takes
/// the old one's position among the replicas, so the order of preferred leaders stays.
final class DrainPlan {
  private final int drained;
  private final Successors successors;
  private final Set<TopicPartition> moving;
  private final List<Target> targets = new ArrayList<>();
  private final List<TopicPartition> stuck = new ArrayList<>();
  private int held;

  /// @param moving partitions that are being reassigned, which are left alone
  DrainPlan(
      int drained,
      Collection<DescribeClusterBroker> brokers,
      List<DescribeTopicPartitionsResponseTopic> topics,
      Set<TopicPartition> moving) {
    this.drained = drained;
    this.moving = moving;
    this.successors =
        new Successors(
            brokers.stream().filter(broker -> broker.brokerId() != drained).toList(), topics);
    for (DescribeTopicPartitionsResponseTopic topic : topics) {
      topic.partitions().forEach(partition -> plan(ClusterOperations.name(topic), partition));
    }
  }

  private void plan(String topic, DescribeTopicPartitionsResponsePartition partition) {
    List<Integer> replicas = new ArrayList<>(partition.replicaNodes());
    int place = replicas.indexOf(drained);
    if (place < 0) {
      return;
    }
    held++;
    TopicPartition name = new TopicPartition(topic, partition.partitionIndex());
    if (moving.contains(name)) {
      return;
    }
    Optional<Integer> successor = successors.choose(replicas);
    if (successor.isEmpty()) {
      stuck.add(name);
      return;
    }
    replicas.set(place, successor.get());
    targets.add(new Target(name, List.copyOf(replicas)));
  }

  /// The number of partitions that still have a replica on the broker, including those being
  /// reassigned.
  int held() {
    return held;
  }

  List<Target> targets() {
    return targets;
  }

  /// The partitions that cannot move, because every eligible broker already has a replica.
  List<TopicPartition> stuck() {
    return stuck;
  }
}
