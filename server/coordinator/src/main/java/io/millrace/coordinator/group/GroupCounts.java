package io.millrace.coordinator.group;

import io.millrace.coordinator.group.context.Group;

/// Totals over all groups.
///
/// @param topics the number of distinct (group, topic) pairs with offsets
/// @param causes the number of distinct (group, rebalance cause) pairs
public record GroupCounts(long groups, long members, long offsets, long topics, long causes) {
  public static final GroupCounts NONE = new GroupCounts(0, 0, 0, 0, 0);

  static GroupCounts of(GroupMachine machine) {
    long members = 0;
    long topics = 0;
    long causes = 0;
    for (Group group : machine.groups.all()) {
      members += group.size();
      topics += machine.offsets.fetches().topicCount(group.id());
      causes += machine.groups.rebalances().causeCount(group.id());
    }
    return new GroupCounts(
        machine.groups.all().size(), members, machine.offsets.size(), topics, causes);
  }

  public GroupCounts plus(GroupCounts more) {
    return new GroupCounts(
        groups + more.groups,
        members + more.members,
        offsets + more.offsets,
        topics + more.topics,
        causes + more.causes);
  }
}
