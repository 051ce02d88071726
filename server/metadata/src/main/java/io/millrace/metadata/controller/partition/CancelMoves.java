package io.millrace.metadata.controller.partition;

import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Situation;
import java.util.function.IntPredicate;

/// Cancels the balancer's moves to some brokers, and returns how many. A move that cannot go back
/// without losing records continues.
public record CancelMoves(IntPredicate targets) implements Command<Integer> {
  @Override
  public Decision<Integer> decide(Situation situation) {
    PartitionChanges changes = new PartitionChanges(situation);
    changes.all(
        partition ->
            partition.placement().isBalancing()
                && partition.adding().stream().anyMatch(targets::test),
        change -> AlterPartitionReassignments.tryRevert(change, changes));
    return new Decision<>(changes.records(), changes.records().size());
  }
}
