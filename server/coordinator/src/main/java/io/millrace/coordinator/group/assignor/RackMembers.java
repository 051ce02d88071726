package io.millrace.coordinator.group.assignor;

import java.util.Arrays;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Finds the least loaded member that is in the rack of a replica. A group has few racks, so one
/// heap per rack is far cheaper than scanning every member.
final class RackMembers {
  private final Layout layout;
  private final int[] loads;
  private final TreeMap<String, MemberHeap> byRack = new TreeMap<>();

  /// @param loads the partition count of each member, by member index; the counts may only grow
  ///   between calls of [#fill]
  RackMembers(Layout layout, int[] loads) {
    this.layout = layout;
    this.loads = loads;
  }

  /// Replaces the candidates with these members.
  void fill(int[] members) {
    TreeMap<String, int[]> racks = new TreeMap<>();
    TreeMap<String, Integer> counts = new TreeMap<>();
    for (int member : members) {
      @Nullable String rack = layout.members.get(member).rack();
      if (rack != null) {
        int count = counts.merge(rack, 1, Integer::sum);
        int[] list = racks.getOrDefault(rack, new int[4]);
        if (count > list.length) {
          list = Arrays.copyOf(list, 2 * count);
        }
        list[count - 1] = member;
        racks.put(rack, list);
      }
    }
    byRack.clear();
    racks.forEach(
        (rack, list) -> {
          MemberHeap heap = new MemberHeap(loads, false);
          heap.fill(list, counts.getOrDefault(rack, 0));
          byRack.put(rack, heap);
        });
  }

  /// Returns the member's index, or -1 if no member shares a rack with a replica of the partition.
  int leastLoaded(int topic, int partition) {
    int best = -1;
    for (String rack : layout.racks(topic, partition)) {
      MemberHeap heap = byRack.get(rack);
      if (heap != null && !heap.isEmpty()) {
        int member = heap.top();
        if (best < 0
            || loads[member] < loads[best]
            || (loads[member] == loads[best] && member < best)) {
          best = member;
        }
      }
    }
    return best;
  }
}
