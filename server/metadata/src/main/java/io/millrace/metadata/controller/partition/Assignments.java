package io.millrace.metadata.controller.partition;

import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Impairment;
import io.millrace.metadata.Partition;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.function.Function;

/// Validates manual replica assignments, and creates partitions from assignments.
public final class Assignments {
  private Assignments() {}

  /// Whether these brokers can hold a partition with `replicationFactor` replicas.
  public static Outcome check(
      ClusterImage image, int partition, List<Integer> brokers, int replicationFactor) {
    if (brokers.isEmpty()) {
      return invalid("The assignment of partition %d has no replicas".formatted(partition));
    }
    if (brokers.size() != replicationFactor) {
      return invalid(
          "The assignment of partition %d has %d replicas, but %d are needed"
              .formatted(partition, brokers.size(), replicationFactor));
    }
    if (new HashSet<>(brokers).size() < brokers.size()) {
      return invalid(
          "The assignment of partition %d names a broker twice: %s".formatted(partition, brokers));
    }
    for (int id : brokers) {
      if (image.broker(id).isEmpty()) {
        return invalid(
            "The assignment of partition %d names broker %d, which is not registered"
                .formatted(partition, id));
      }
      if (image.mode(id) == BrokerMode.REMOVED) {
        return invalid(
            "The assignment of partition %d names broker %d, which was removed"
                .formatted(partition, id));
      }
    }
    if (active(image, brokers).isEmpty()) {
      return invalid(
          "All brokers in the assignment of partition %d are fenced or shutting down"
              .formatted(partition));
    }
    return Outcome.DONE;
  }

  private static Outcome invalid(String message) {
    return Outcome.failed(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message);
  }

  /// Creates a partition on `brokers`, of which at least one has to be active. `placer` chooses the
  /// directories.
  public static Partition newPartition(
      Situation situation, List<Integer> brokers, DirectoryPlacer placer) {
    List<Integer> active = active(situation.image(), brokers);
    List<Uuid> directories = brokers.stream().map(placer::place).toList();
    Function<Integer, Impairment> impairment =
        id ->
            situation
                .image()
                .nodes()
                .storageOf(id)
                .impairment(directories.get(brokers.indexOf(id)));
    List<Integer> able =
        active.stream().filter(id -> !impairment.apply(id).stallsCommits()).toList();
    List<Integer> isr = able.isEmpty() ? active : able;
    return new Partition(
        brokers,
        directories,
        Partition.Reassignment.NONE,
        Partition.InSync.of(isr),
        Partition.Leadership.first(
            Collections.min(
                isr,
                Comparator.comparing(impairment)
                    .thenComparing(id -> situation.image().mode(id) != BrokerMode.NORMAL))),
        0,
        isr.size() == brokers.size() ? -1 : situation.nowMs());
  }

  private static List<Integer> active(ClusterImage image, List<Integer> brokers) {
    return brokers.stream()
        .filter(id -> image.broker(id).filter(Broker::isActive).isPresent())
        .toList();
  }
}
