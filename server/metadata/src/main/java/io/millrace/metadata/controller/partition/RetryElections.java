package io.millrace.metadata.controller.partition;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Situation;

/// Elects leaders, where that has become possible, for up to `limit` partitions that have no leader
/// or an inactive one.
public record RetryElections(int limit) implements Command<Moved> {

  @Override
  public Decision<Moved> decide(Situation situation) {
    return Moved.some(situation, limit, partition -> isDue(situation.image(), partition), _ -> {});
  }

  /// Whether a partition may need an election. A partition's only replica is left alone while its
  /// broker registers again.
  private static boolean isDue(ClusterImage image, Partition partition) {
    if (partition.isr().isEmpty()) {
      return partition.replicas().stream().anyMatch(broker -> isActive(image, partition, broker));
    }
    boolean isSole =
        partition.isr().equals(partition.replicas()) && partition.replicas().size() == 1;
    boolean areActive =
        partition.isr().stream().allMatch(broker -> isActive(image, partition, broker));
    return !partition.elr().isEmpty()
        || partition.isReassigning()
        || (!areActive && !isSole)
        || !partition.isr().contains(partition.leader());
  }

  private static boolean isActive(ClusterImage image, Partition partition, int broker) {
    return image.isActive(broker, partition.directory(broker));
  }
}
