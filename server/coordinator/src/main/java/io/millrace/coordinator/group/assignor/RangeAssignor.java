package io.millrace.coordinator.group.assignor;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;

/// Assigns a range of each topic to each of its subscribers. Topics with the same subscribers and
/// the same number of partitions are divided in the same way, so that one member reads all records
/// with the same key.
///
/// Static members come first, sorted by instance id, then the others by member id. So a static
/// member that rejoins with a new member id gets the same ranges.
public final class RangeAssignor implements Assignor {
  @Override
  public String name() {
    return "range";
  }

  @Override
  public SortedMap<String, Assignment> assign(Subscribers group) {
    Layout layout = new Layout(group);
    int[][] subscribers = layout.subscribers(order(layout));
    int[] owners = new int[layout.partitionCount()];
    for (int topic = 0; topic < layout.topics.length; topic++) {
      assignTopic(layout, topic, subscribers[topic], owners);
    }
    return layout.assignments(owners);
  }

  private static void assignTopic(Layout layout, int topic, int[] members, int[] owners) {
    int next = layout.firstPartition[topic];
    int count = layout.topics[topic].partitionCount();
    if (members.length == 0) {
      Arrays.fill(owners, next, next + count, -1);
      return;
    }
    int share = count / members.length;
    int extra = count % members.length;
    for (int i = 0; i < members.length && next < layout.firstPartition[topic + 1]; i++) {
      int end = next + share + (i < extra ? 1 : 0);
      Arrays.fill(owners, next, end, members[i]);
      next = end;
    }
  }

  /// The indexes of the members in the order in which they get their ranges.
  private static int[] order(Layout layout) {
    List<Integer> order = new ArrayList<>();
    for (int member = 0; member < layout.members.size(); member++) {
      order.add(member);
    }
    order.sort(
        Comparator.comparing(
                (Integer member) -> layout.members.get(member).instanceId(),
                Comparator.nullsLast(Comparator.naturalOrder()))
            .thenComparing(layout.memberIds::get));
    return order.stream().mapToInt(Integer::intValue).toArray();
  }
}
