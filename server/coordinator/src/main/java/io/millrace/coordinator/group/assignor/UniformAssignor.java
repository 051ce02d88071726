package io.millrace.coordinator.group.assignor;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Assigns the same number of partitions to all members, as far as their subscriptions allow, and
/// moves as few partitions as that takes. Of the partitions that have to move, a member first gets
/// those with a replica in its rack.
public final class UniformAssignor implements Assignor {
  @Override
  public String name() {
    return "uniform";
  }

  @Override
  public SortedMap<String, Assignment> assign(Subscribers group) {
    Layout layout = new Layout(group);
    int[] owners = layout.currentOwners();
    if (layout.members.isEmpty()) {
      return layout.assignments(owners);
    }
    if (layout.isHomogeneous) {
      assignEqually(layout, owners);
    } else {
      new UnevenSubscriptions(layout, owners).assign();
    }
    return layout.assignments(owners);
  }

  /// Assigns partitions to members with equal subscriptions. If the partitions cannot be divided
  /// evenly, members that have more than their share now get one more.
  private static void assignEqually(Layout layout, int[] owners) {
    int memberCount = layout.members.size();
    int subscribedPartitions = 0;
    for (int topic : layout.subscriptions[0]) {
      subscribedPartitions += layout.topics[topic].partitionCount();
    }
    int share = subscribedPartitions / memberCount;
    int extra = subscribedPartitions % memberCount;
    int[] loads = new int[memberCount];
    for (int owner : owners) {
      if (owner >= 0) {
        loads[owner]++;
      }
    }
    int[] quotas = new int[memberCount];
    Arrays.fill(quotas, share);
    for (int member = 0; member < memberCount && extra > 0; member++) {
      if (loads[member] > share) {
        quotas[member]++;
        extra--;
      }
    }
    for (int member = 0; member < memberCount && extra > 0; member++) {
      if (loads[member] <= share) {
        quotas[member]++;
        extra--;
      }
    }
    for (int partition = owners.length - 1; partition >= 0; partition--) {
      int owner = owners[partition];
      if (owner >= 0 && loads[owner] > quotas[owner]) {
        owners[partition] = -1;
        loads[owner]--;
      }
    }
    if (layout.hasRacks()) {
      fillNear(layout, owners, loads, quotas);
    }
    fill(layout, owners, loads, quotas);
  }

  /// Assigns free partitions to members in the racks of their replicas. If there are several such
  /// racks, it chooses the one where most members still need partitions.
  private static void fillNear(Layout layout, int[] owners, int[] loads, int[] quotas) {
    TreeMap<String, ArrayDeque<Integer>> unfilled = new TreeMap<>();
    for (int member = 0; member < loads.length; member++) {
      String rack = layout.members.get(member).rack();
      if (rack != null && loads[member] < quotas[member]) {
        unfilled.computeIfAbsent(rack, _ -> new ArrayDeque<>()).add(member);
      }
    }
    for (int topic : layout.subscriptions[0]) {
      for (int p = layout.firstPartition[topic]; p < layout.firstPartition[topic + 1]; p++) {
        ArrayDeque<Integer> near = owners[p] < 0 ? largest(unfilled, layout.racks(topic, p)) : null;
        if (near != null) {
          int member = near.remove();
          owners[p] = member;
          if (++loads[member] < quotas[member]) {
            near.add(member);
          }
        }
      }
    }
  }

  private static @Nullable ArrayDeque<Integer> largest(
      SortedMap<String, ArrayDeque<Integer>> byRack, Set<String> racks) {
    ArrayDeque<Integer> largest = null;
    for (String rack : racks) {
      ArrayDeque<Integer> members = byRack.get(rack);
      if (members != null
          && !members.isEmpty()
          && (largest == null
              || members.size() > largest.size()
              || (members.size() == largest.size() && members.element() < largest.element()))) {
        largest = members;
      }
    }
    return largest;
  }

  /// Assigns the other free partitions in turn to members that have less than their quota.
  private static void fill(Layout layout, int[] owners, int[] loads, int[] quotas) {
    int[] unfilled = new int[loads.length];
    int count = 0;
    for (int member = 0; member < loads.length; member++) {
      if (loads[member] < quotas[member]) {
        unfilled[count++] = member;
      }
    }
    int turn = 0;
    for (int topic : layout.subscriptions[0]) {
      for (int p = layout.firstPartition[topic]; p < layout.firstPartition[topic + 1]; p++) {
        if (owners[p] >= 0) {
          continue;
        }
        int member = unfilled[turn];
        owners[p] = member;
        if (++loads[member] < quotas[member]) {
          turn++;
        } else {
          System.arraycopy(unfilled, turn + 1, unfilled, turn, count - turn - 1);
          count--;
        }
        if (turn >= count) {
          turn = 0;
        }
      }
    }
  }
}
