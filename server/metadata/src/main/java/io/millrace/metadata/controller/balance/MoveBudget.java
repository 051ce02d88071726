package io.millrace.metadata.controller.balance;

import io.millrace.metadata.controller.partition.Move;
import io.millrace.metadata.controller.partition.Move.Goal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Limits the moves that are in progress at once. Large replicas share the throttle of their
/// target, so few at a time finish sooner and leave less to redo after a failure.
final class MoveBudget {
  private static final int PER_BROKER = 50;
  private static final long LARGE_BYTES = 64L << 20;
  private static final int LARGE_COST = 10;

  /// Bounds the records of one command.
  private static final int PER_ROUND = 2_000;

  private final Map<Integer, Integer> used = new HashMap<>();

  MoveBudget(Survey survey) {
    survey.running.forEach(
        (name, partition) -> {
          // A move that waits for a dead replica copies nothing. It must not keep out the move that
          // replaces that replica.
          if (!partition.awaitsOldReplica()) {
            charge(partition.adding(), survey.sizeOf(name, partition));
          }
        });
  }

  /// Returns the moves to start now, in the order of the plan.
  List<Move> admit(List<Move> planned) {
    List<Move> admitted = new ArrayList<>();
    for (Move move : planned) {
      boolean copies = move.goal() != Goal.LEADERS;
      List<Integer> targets = copies ? move.adding() : List.of(move.to().getFirst());
      if (admitted.size() < PER_ROUND
          && targets.stream().allMatch(id -> used.getOrDefault(id, 0) < PER_BROKER)) {
        charge(targets, copies ? move.bytes() : 0);
        admitted.add(move);
      }
    }
    return admitted;
  }

  private void charge(List<Integer> brokers, long bytes) {
    brokers.forEach(id -> used.merge(id, bytes >= LARGE_BYTES ? LARGE_COST : 1, Integer::sum));
  }
}
