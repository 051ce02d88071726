package io.millrace.coordinator.group;

import io.millrace.coordinator.group.classic.ClassicGroups;
import io.millrace.coordinator.group.consumer.ConsumerGroups;
import io.millrace.coordinator.group.context.Groups;
import io.millrace.coordinator.group.offset.Offsets;

/// Exposes the parts of a [GroupMachine] to their tests.
public record MachineParts(
    Groups groups, ClassicGroups classic, ConsumerGroups consumers, Offsets offsets) {
  public static MachineParts of(GroupMachine machine) {
    return new MachineParts(machine.groups, machine.classic, machine.consumers, machine.offsets);
  }
}
