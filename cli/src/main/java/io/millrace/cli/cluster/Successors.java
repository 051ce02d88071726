package io.millrace.cli.cluster;

import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.message.DescribeClusterResponse.DescribeClusterBroker;
import io.millrace.protocol.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Chooses brokers for additional replicas: one that does not hold the partition yet, on an unused
/// rack if possible, and among those the one with the fewest replicas.
final class Successors {
  private final List<DescribeClusterBroker> brokers;

  private final Set<Integer> full = new HashSet<>();

  /// The replica count of each broker, including planned replicas.
  private final Map<Integer, Integer> loads = new HashMap<>();

  /// @param brokers the candidates; those that are fenced or leaving are not chosen
  Successors(
      Collection<DescribeClusterBroker> brokers,
      List<DescribeTopicPartitionsResponseTopic> topics) {
    this.brokers =
        brokers.stream()
            .filter(Successors::takesReplicas)
            .sorted(Comparator.comparingInt(DescribeClusterBroker::brokerId))
            .toList();
    for (DescribeTopicPartitionsResponseTopic topic : topics) {
      topic.partitions().forEach(partition -> partition.replicaNodes().forEach(this::count));
    }
  }

  static boolean takesReplicas(DescribeClusterBroker broker) {
    return !broker.isFenced()
        && BrokerMode.forId(broker.mode()).filter(BrokerMode::isLeaving).isEmpty();
  }

  /// From now on, chooses these brokers only if there is no other.
  void avoid(Set<Integer> fullBrokers) {
    full.addAll(fullBrokers);
  }

  private void count(int broker) {
    loads.merge(broker, 1, Integer::sum);
  }

  /// A broker for another replica of a partition that is held by `holders`; empty if all hold it.
  Optional<Integer> choose(Collection<Integer> holders) {
    Set<String> racks = new HashSet<>();
    brokers.stream()
        .filter(broker -> holders.contains(broker.brokerId()))
        .forEach(broker -> racks.add(rack(broker)));
    Optional<Integer> chosen =
        brokers.stream()
            .filter(broker -> !holders.contains(broker.brokerId()))
            .min(
                Comparator.<DescribeClusterBroker, Boolean>comparing(
                        broker -> full.contains(broker.brokerId()))
                    .thenComparing(broker -> racks.contains(rack(broker)))
                    .thenComparing(broker -> loads.getOrDefault(broker.brokerId(), 0)))
            .map(DescribeClusterBroker::brokerId);
    chosen.ifPresent(this::count);
    return chosen;
  }

  private static String rack(DescribeClusterBroker broker) {
    return Objects.requireNonNullElse(broker.rack(), "");
  }
}
