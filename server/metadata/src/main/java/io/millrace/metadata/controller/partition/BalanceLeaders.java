package io.millrace.metadata.controller.partition;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.protocol.BrokerMode;
import java.util.function.IntPredicate;

/// Restores the preferred leader of up to `limit` partitions, where it is in sync.
///
/// @param isDue the brokers that get their partitions
public record BalanceLeaders(int limit, IntPredicate isDue) implements Command<Moved> {
  /// For all brokers.
  public BalanceLeaders(int limit) {
    this(limit, _ -> true);
  }

  @Override
  public Decision<Moved> decide(Situation situation) {
    return Moved.some(
        situation,
        limit,
        partition ->
            isDue.test(partition.replicas().getFirst())
                && isUnbalanced(situation.image(), partition),
        PartitionChange::preferred);
  }

  private static boolean isUnbalanced(ClusterImage image, Partition partition) {
    int preferred = partition.replicas().getFirst();
    return partition.hasLeader()
        && partition.leader() != preferred
        && image.mode(preferred) == BrokerMode.NORMAL
        && partition.isr().contains(preferred)
        && image.isActive(preferred, partition.directory(preferred));
  }
}
