package io.millrace.coordinator.group.assignor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/// Searches for chains in which one member passes a partition to the next, that member passes on
/// another one, and so on, ending at a member with at least two fewer partitions than the first.
///
/// When no such path exists, the assignment is as balanced as possible: it is a semi-matching,
/// which is optimal when there is no cost-reducing path (Harvey, Ladner, Lovász, Tamir:
/// Semi-matchings for bipartite graphs and load balancing, 2003). Each search takes time that grows
/// with the group. Few are needed, since the group is nearly balanced already, and [#MAX_SEARCHES]
/// bounds them.
final class ChainBalancer {
  /// The work limit, in full scans of the group.
  private static final int MAX_SEARCHES = 100;

  /// Small groups are always balanced completely.
  private static final long FREE_STEPS = 5_000_000;

  private final Layout layout;
  private final int[] owners;
  private final int[] before;
  private final int[] loads;
  private final int[] topicOf;
  private final List<List<Integer>> owned = new ArrayList<>();

  /// Members from which no path leads to a better balance.
  private final boolean[] isDone;

  /// The last search that visited each member or topic.
  private final int[] memberFoundIn;

  private final int[] topicFoundIn;
  private int search;

  /// The member from which each member was reached, and via which topic.
  private final int[] cameFrom;

  private final int[] cameBy;
  private long stepsLeft;

  /// @param owners of all partitions; changed, as are `loads`
  /// @param before the owners before the group was assigned
  ChainBalancer(Layout layout, int[] owners, int[] before, int[] loads) {
    this.layout = layout;
    this.owners = owners;
    this.before = before;
    this.loads = loads;
    this.topicOf = layout.topicOfPartition();
    this.isDone = new boolean[loads.length];
    this.memberFoundIn = new int[loads.length];
    this.topicFoundIn = new int[layout.topics.length];
    this.cameFrom = new int[loads.length];
    this.cameBy = new int[loads.length];
    long size = owners.length;
    for (int[] subscribers : layout.subscribers) {
      size += subscribers.length;
    }
    this.stepsLeft = FREE_STEPS + MAX_SEARCHES * size;
  }

  /// Always starts from the most loaded member, so that no member ends up with fewer partitions
  /// than necessary. If it reaches no member with at least two fewer partitions, then neither do
  /// the members it reaches, now or later, so they are all done.
  void balance() {
    for (int member = 0; member < loads.length; member++) {
      owned.add(new ArrayList<>());
    }
    for (int partition = 0; partition < owners.length; partition++) {
      if (owners[partition] >= 0) {
        owned.get(owners[partition]).add(partition);
      }
    }
    Comparator<Integer> byLoad = Comparator.comparingInt(member -> -loads[member]);
    TreeSet<Integer> waiting = new TreeSet<>(byLoad.thenComparing(Comparator.naturalOrder()));
    for (int member = 0; member < loads.length; member++) {
      waiting.add(member);
    }
    while (!waiting.isEmpty() && stepsLeft > 0) {
      int source = waiting.first();
      List<Integer> reached = reach(source);
      int target = source;
      for (int member : reached) {
        target = loads[member] < loads[target] ? member : target;
      }
      if (loads[target] > loads[source] - 2) {
        for (int member : reached) {
          waiting.remove(member);
          isDone[member] = true;
        }
        continue;
      }
      waiting.remove(source);
      waiting.remove(target);
      for (int member = target; member != source; member = cameFrom[member]) {
        move(cameFrom[member], member, cameBy[member]);
      }
      loads[source]--;
      loads[target]++;
      waiting.add(source);
      waiting.add(target);
    }
  }

  /// Returns `source` and the members to which it can pass a partition, nearest first.
  private List<Integer> reach(int source) {
    search++;
    List<Integer> reached = new ArrayList<>();
    reached.add(source);
    memberFoundIn[source] = search;
    for (int i = 0; i < reached.size(); i++) {
      int member = reached.get(i);
      for (int partition : owned.get(member)) {
        stepsLeft--;
        int topic = topicOf[partition];
        if (topicFoundIn[topic] != search) {
          topicFoundIn[topic] = search;
          stepsLeft -= layout.subscribers[topic].length;
          for (int next : layout.subscribers[topic]) {
            if (memberFoundIn[next] != search && !isDone[next]) {
              memberFoundIn[next] = search;
              cameFrom[next] = member;
              cameBy[next] = topic;
              reached.add(next);
            }
          }
        }
      }
    }
    return reached;
  }

  /// Moves a partition of `topic`, preferably one that `from` did not own before.
  @SuppressWarnings("ListRemoveAmbiguous") // by index
  private void move(int from, int to, int topic) {
    List<Integer> candidates = owned.get(from);
    int chosen = -1;
    for (int i = 0; i < candidates.size(); i++) {
      int partition = candidates.get(i);
      if (topicOf[partition] == topic
          && (chosen < 0 || before[partition] == to || before[partition] != from)) {
        chosen = i;
        if (before[partition] == to) {
          break;
        }
      }
    }
    int partition = candidates.remove(chosen);
    owners[partition] = to;
    owned.get(to).add(partition);
  }
}
