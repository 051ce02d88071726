package io.millrace.metadata.controller.balance;

import io.millrace.metadata.Topic;
import io.millrace.metadata.controller.balance.Layout.Node;
import io.millrace.metadata.controller.balance.Layout.Slot;
import io.millrace.metadata.controller.partition.Move;
import io.millrace.metadata.controller.partition.Move.Goal;
import io.millrace.protocol.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Plans where replicas and leaders go. It is a pure function: the same input gives the same plan.
///
/// The goals are pursued in the order of [Goal], and no move undoes an earlier goal. So every move
/// improves one goal and worsens only later ones, and planning again and again comes to an end.
///
/// Reassignments in progress are left alone, and so are pinned partitions, except that a replica on
/// a lost broker is rebuilt. A move of the balancer that only waits for an out-of-sync replica on a
/// drained or lost broker replaces that replica too.
public final class Planner {
  /// How many of the emptiest brokers are compared for a replica that has to move.
  private static final int CANDIDATES = 3;

  private final Layout layout;
  private final TreeMap<Integer, TreeMap<String, List<TopicPartition>>> stuck = new TreeMap<>();

  /// What to plan for.
  ///
  /// @param diskPercent the disk use above which replicas leave a broker
  /// @param unfinished the goals that the previous plan had moves for. They continue below the
  ///   difference at which they would begin
  public record Options(Set<Goal> goals, int diskPercent, Set<Goal> unfinished) {}

  private Planner(Layout layout) {
    this.layout = layout;
  }

  /// Plans the moves.
  ///
  /// @param brokers must include every broker that holds a replica
  public static Plan plan(Collection<Topic> topics, List<BrokerView> brokers, Options options) {
    Planner planner = new Planner(new Layout(topics, brokers, options.diskPercent()));
    for (Goal goal : Goal.values()) {
      if (options.goals().contains(goal)) {
        planner.pursue(goal, options.unfinished().contains(goal));
      }
    }
    return planner.result();
  }

  private void pursue(Goal goal, boolean isUnfinished) {
    switch (goal) {
      case DRAIN -> evacuate(BrokerView.Role.DRAINING, goal);
      case RESTORE -> evacuate(BrokerView.Role.LOST, goal);
      case RACKS -> spreadOverRacks();
      case DISK -> layout.nodes.forEach(this::relieve);
      case COUNTS -> new ReplicaCounts(layout).even(isUnfinished);
      case LEADERS -> new LeaderCounts(layout).even(isUnfinished);
    }
  }

  private void evacuate(BrokerView.Role role, Goal goal) {
    // A node's own slots lack those that are leaving it already.
    List<Slot> stalled =
        layout.slots.stream()
            .filter(
                slot ->
                    slot.before.isReassigning()
                        && (!slot.before.hasLeader()
                            || awaitsAbsentBroker(slot)
                            || slot.before.awaitsOldReplica()))
            .toList();
    for (Node from : layout.nodes) {
      if (from.is(role)) {
        stalled.stream()
            .filter(slot -> slot.before.removing().contains(from.id()))
            .forEach(slot -> evacuate(slot, from, goal));
        from.slots.forEach(slot -> evacuate(slot, from, goal));
      }
    }
  }

  private static boolean awaitsAbsentBroker(Slot slot) {
    return slot.replicas.stream()
        .anyMatch(
            node ->
                slot.before.adding().contains(node.id())
                    && node.view.cannotCopyTo(slot.before.directory(node.id())));
  }

  private void evacuate(Slot slot, Node from, Goal goal) {
    boolean blocksMove =
        slot.before.isStalledBalancing()
            && slot.replicas.contains(from)
            && !slot.before.isr().contains(from.id());
    if (slot.before.isReassigning() && slot.before.hasLeader() && !blocksMove) {
      if (slot.before.awaitsOldReplica()) {
        noteStuck(
            from,
            slot,
            "wait for a replica that is out of sync: start its broker, remove it, or choose others with 'millrace cluster move'");
      } else if (awaitsAbsentBroker(slot)) {
        noteStuck(
            from,
            slot,
            "are being reassigned to a broker that is down, or to a disk that is full or hangs: repair that, or choose others with 'millrace cluster move'");
      }
      return;
    }
    if (!slot.before.hasLeader()) {
      noteStuck(
          from,
          slot,
          "have no leader to copy from: start a broker that has their records, or delete their topics");
    } else if (goal == Goal.DRAIN && slot.before.placement().isPinned()) {
      noteStuck(from, slot, "were assigned to it by hand after the drain began: drain it again");
    } else {
      Node to = successor(slot, from, node -> layout.canTake(node, slot));
      if (to == null) {
        noteStuck(
            from,
            slot,
            "fit on no other broker that runs: add a broker, end a maintenance, free disk space (moves stop at %d %%, or at a higher balancer.disk.percent), or give them fewer replicas"
                .formatted(Headroom.MAX_PERCENT));
      } else {
        layout.move(slot, from, to, goal);
      }
    }
  }

  /// Chooses by rack first, then by disk space, then by the number of replicas.
  private @Nullable Node successor(Slot slot, Node from, Predicate<Node> isPossible) {
    Node best = null;
    int bestPenalty = Integer.MAX_VALUE;
    int ideal = 0;
    for (Node node : layout.byCount) {
      if (!isPossible.test(node)) {
        continue;
      }
      int penalty =
          2 * slot.countInRack(node.rack, from) + (layout.hasAmpleSpace(node, slot.bytes) ? 0 : 1);
      boolean spreadsTopic =
          best != null
              && penalty == bestPenalty
              && node.count == best.count
              && node.countOf(slot.topic) < best.countOf(slot.topic);
      if (penalty < bestPenalty || spreadsTopic) {
        best = node;
        bestPenalty = penalty;
      }
      boolean isIdeal = penalty == 0 || (layout.hasOneRack() && penalty % 2 == 0);
      if (isIdeal && ++ideal == CANDIDATES) {
        break;
      }
    }
    return best;
  }

  private void spreadOverRacks() {
    Set<Integer> racks = new TreeSet<>();
    layout.byCount.forEach(node -> racks.add(node.rack));
    for (Slot slot : layout.slots) {
      for (Node from = crowded(slot);
          from != null && hasUnusedRack(slot, racks);
          from = crowded(slot)) {
        Node leaving = from;
        Node to =
            successor(
                slot,
                from,
                node -> !usesRack(slot, node.rack) && layout.mayMove(slot, leaving, node));
        if (to == null) {
          break;
        }
        layout.move(slot, from, to, Goal.RACKS);
      }
    }
  }

  /// Returns the fullest broker among those that share a rack with another replica.
  private static @Nullable Node crowded(Slot slot) {
    Node fullest = null;
    for (Node node : slot.replicas) {
      if (slot.countInRack(node.rack, node) > 0
          && slot.isFree()
          && node.is(BrokerView.Role.AVAILABLE)
          && (fullest == null || node.count > fullest.count)) {
        fullest = node;
      }
    }
    return fullest;
  }

  private static boolean hasUnusedRack(Slot slot, Set<Integer> racks) {
    return racks.stream().anyMatch(rack -> !usesRack(slot, rack));
  }

  private static boolean usesRack(Slot slot, int rack) {
    return slot.replicas.stream().anyMatch(node -> node.rack == rack);
  }

  /// Moves the largest replicas off a disk that is too full.
  private void relieve(Node from) {
    if (!from.is(BrokerView.Role.AVAILABLE) || !layout.isTooFull(from)) {
      return;
    }
    List<Slot> large =
        from.slots.stream()
            .filter(slot -> slot.bytes > 0 && slot.isFree() && slot.replicas.contains(from))
            .sorted(Comparator.<Slot>comparingLong(slot -> slot.bytes).reversed())
            .toList();
    List<Node> roomy =
        layout.byCount.stream().filter(node -> layout.hasAmpleSpace(node, 0)).toList();
    for (Slot slot : large) {
      if (layout.hasAmpleSpace(from, 0)) {
        return;
      }
      roomy.stream()
          .filter(
              to ->
                  to.view.disk().totalBytes() > 0
                      && layout.hasAmpleSpace(to, slot.bytes)
                      && layout.mayMove(slot, from, to))
          .min(
              Comparator.comparingDouble(to -> (double) to.usedBytes / to.view.disk().totalBytes()))
          .ifPresent(to -> layout.move(slot, from, to, Goal.DISK));
    }
  }

  private void noteStuck(Node node, Slot slot, String why) {
    stuck
        .computeIfAbsent(node.id(), _ -> new TreeMap<>())
        .computeIfAbsent(why, _ -> new ArrayList<>())
        .add(slot.name());
  }

  private Plan result() {
    List<Move> moves = new ArrayList<>();
    for (Slot slot : layout.moved) {
      List<Integer> to = slot.replicas.stream().map(Node::id).toList();
      if (!to.equals(slot.before.replicas())) {
        moves.add(
            new Move(
                slot.name(),
                slot.before.replicas(),
                to,
                Objects.requireNonNull(slot.goal),
                slot.bytes,
                Map.copyOf(slot.directories)));
      }
    }
    TreeMap<Integer, Integer> replicas = new TreeMap<>();
    layout.nodes.forEach(node -> replicas.put(node.id(), node.count));
    TreeMap<Integer, List<String>> problems = new TreeMap<>();
    stuck.forEach(
        (broker, byReason) ->
            problems.put(
                broker,
                byReason.entrySet().stream()
                    .map(
                        each ->
                            "%d partitions, such as %s, %s"
                                .formatted(
                                    each.getValue().size(),
                                    each.getValue().getFirst(),
                                    each.getKey()))
                    .toList()));
    return new Plan(moves, replicas, problems);
  }
}
