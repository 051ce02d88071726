package io.millrace.coordinator.group;

import io.millrace.coordinator.Now;
import io.millrace.coordinator.group.context.Group;
import io.millrace.coordinator.group.context.Rebalances;
import io.millrace.protocol.message.OffsetFetchResponse;
import java.util.List;

/// The status of a group: its members, its offsets and its history.
///
/// @param offsets of the next records that it reads
/// @param isReadFromOutside whether non-members are still committing offsets for it
public record GroupStatus(
    String id,
    String state,
    int members,
    List<OffsetFetchResponse.OffsetFetchResponseTopics> offsets,
    boolean isReadFromOutside,
    Rebalances.History history) {
  public int offsetCount() {
    return offsets.stream().mapToInt(topic -> topic.partitions().size()).sum();
  }

  static GroupStatus of(GroupMachine machine, Group group, Now now) {
    return new GroupStatus(
        group.id(),
        group.state(),
        group.size(),
        machine.offsets.fetches().committed(group.id()),
        machine.groups.outsideCommits().isActive(group.id(), now.wallMs()),
        machine.groups.rebalances().of(group.id()));
  }
}
