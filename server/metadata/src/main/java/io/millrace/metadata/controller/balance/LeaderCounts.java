package io.millrace.metadata.controller.balance;

import io.millrace.metadata.controller.balance.Layout.Node;
import io.millrace.metadata.controller.balance.Layout.Slot;
import io.millrace.metadata.controller.partition.Move.Goal;
import java.util.Collections;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.Map;
import java.util.OptionalInt;

/// Evens out the number of preferred leaders by reordering replicas, which copies nothing. It waits
/// until no replica moves, since those moves take leaders along.
final class LeaderCounts {
  private final Layout layout;
  private final Map<Integer, Integer> counts = new HashMap<>();

  LeaderCounts(Layout layout) {
    this.layout = layout;
  }

  void even(boolean isUnfinished) {
    if (!layout.isSettled()) {
      return;
    }
    layout.slots.forEach(slot -> counts.merge(slot.replicas.getFirst().id(), 1, Integer::sum));
    OptionalInt tolerance = Tolerance.of(statistics(), isUnfinished);
    if (tolerance.isEmpty()) {
      return;
    }
    // Large differences first, or leaders would move between brokers that are both nearly right.
    int difference = spread();
    while (difference > 1 && spread() > tolerance.getAsInt()) {
      boolean hasMoved = shiftAll(difference);
      difference = hasMoved && difference == 2 ? 2 : difference * 3 / 4;
    }
  }

  /// Moves every leader whose partition has a replica on a broker with at least `difference` fewer.
  /// Returns whether any moved.
  private boolean shiftAll(int difference) {
    boolean hasMoved = false;
    for (Slot slot : layout.slots) {
      Node leader = slot.replicas.getFirst();
      if (!slot.isFree() || !leader.is(BrokerView.Role.AVAILABLE)) {
        continue;
      }
      Node best = leader;
      for (Node node : slot.replicas) {
        if (count(node) < count(best)
            && node.is(BrokerView.Role.AVAILABLE)
            && slot.before.isr().contains(node.id())) {
          best = node;
        }
      }
      if (count(leader) - count(best) >= difference) {
        Collections.swap(slot.replicas, 0, slot.replicas.indexOf(best));
        counts.merge(leader.id(), -1, Integer::sum);
        counts.merge(best.id(), 1, Integer::sum);
        layout.note(slot, Goal.LEADERS);
        hasMoved = true;
      }
    }
    return hasMoved;
  }

  private int count(Node node) {
    return counts.getOrDefault(node.id(), 0);
  }

  private int spread() {
    IntSummaryStatistics now = statistics();
    return now.getMax() - now.getMin();
  }

  private IntSummaryStatistics statistics() {
    return layout.byCount.stream().mapToInt(this::count).summaryStatistics();
  }
}
