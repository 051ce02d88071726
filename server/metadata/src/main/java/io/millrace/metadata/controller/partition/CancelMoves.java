package io.millrace.metadata.controller.partition;

import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.protocol.Uuid;
import java.util.function.Predicate;

/// Cancels the balancer's moves to some disks, and returns how many. A move that cannot go back
/// without losing records continues.
public record CancelMoves(Predicate<Target> targets) implements Command<Integer> {
  /// Where a new replica is copied to.
  public record Target(int broker, Uuid directory) {}

  @Override
  public Decision<Integer> decide(Situation situation) {
    PartitionChanges changes = new PartitionChanges(situation);
    changes.all(
        partition ->
            partition.placement().isBalancing()
                && partition.adding().stream()
                    .anyMatch(id -> targets.test(new Target(id, partition.directory(id)))),
        change -> AlterPartitionReassignments.tryRevert(change, changes));
    return new Decision<>(changes.records(), changes.records().size());
  }
}
