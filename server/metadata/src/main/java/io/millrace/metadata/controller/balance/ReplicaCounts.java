package io.millrace.metadata.controller.balance;

import io.millrace.metadata.controller.balance.Layout.Node;
import io.millrace.metadata.controller.balance.Layout.Slot;
import io.millrace.metadata.controller.partition.Move.Goal;
import java.util.HashSet;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Evens out the number of replicas. Each move goes from the fullest possible broker to the
/// emptiest, so no move is wasted.
///
/// It prefers topics that the source has more of than the target. Partitions of one topic are
/// usually alike, so that evens out bytes and traffic too.
final class ReplicaCounts {
  /// How many replicas are looked at for one move, unless none of them can move.
  private static final int SAMPLE = 16;

  private final Layout layout;

  /// Sources with no replica that the racks allow in a target's rack. Without this, racks of
  /// unequal size would make every move search them again.
  private final Set<Barrier> barriers = new HashSet<>();

  private record Barrier(int source, int rack) {}

  ReplicaCounts(Layout layout) {
    this.layout = layout;
  }

  void even(boolean isUnfinished) {
    OptionalInt tolerance =
        Tolerance.of(
            layout.byCount.stream().mapToInt(node -> node.count).summaryStatistics(), isUnfinished);
    if (tolerance.isEmpty()) {
      return;
    }
    TreeSet<Node> targets = new TreeSet<>(Layout.BY_COUNT);
    targets.addAll(layout.byCount);
    while (!targets.isEmpty()) {
      Node to = targets.removeFirst();
      if (to.count < to.view.maxReplicas() && tryFill(to, tolerance.getAsInt(), targets)) {
        targets.add(to);
      }
    }
  }

  private boolean tryFill(Node to, int tolerance, Set<Node> targets) {
    for (Node from : layout.byCount.descendingSet()) {
      if (from.count - to.count <= tolerance) {
        return false;
      }
      boolean isOpen =
          layout.mayFill(from, to, 0) && !barriers.contains(new Barrier(from.id(), to.rack));
      Slot slot = isOpen ? choose(from, to) : null;
      if (slot != null) {
        targets.remove(from); // a broker that gives does not take
        layout.move(slot, from, to, Goal.COUNTS);
        return true;
      }
    }
    return false;
  }

  private @Nullable Slot choose(Node from, Node to) {
    Slot best = null;
    double bestSurplus = 0;
    boolean isRackAllowed = false;
    for (int i = 0; i < from.slots.size() && (best == null || i < SAMPLE); i++) {
      from.cursor = (from.cursor + 1) % from.slots.size();
      Slot slot = from.slots.get(from.cursor);
      if (!slot.isFree() || !slot.replicas.contains(from) || !slot.keepsRacks(from, to)) {
        continue;
      }
      isRackAllowed = true;
      if (layout.mayMove(slot, from, to)) {
        double surplus = from.countOf(slot.topic) / (to.countOf(slot.topic) + 1.0);
        if (surplus > bestSurplus) {
          best = slot;
          bestSurplus = surplus;
        }
      }
    }
    if (!isRackAllowed) {
      barriers.add(new Barrier(from.id(), to.rack));
    }
    return best;
  }
}
