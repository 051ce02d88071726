package io.millrace.coordinator.group.streams.task;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/// The tasks of one member, by role. The sets are never modified.
///
/// There are no warm-up tasks: as in Kafka 4.4, a task moves without a copy that catches up first.
///
/// @param active the tasks whose input the member processes
/// @param standby the tasks of whose state it keeps a copy
public record TaskAssignment(SortedSet<TaskId> active, SortedSet<TaskId> standby) {
  public static final TaskAssignment EMPTY =
      new TaskAssignment(Collections.emptySortedSet(), Collections.emptySortedSet());

  public boolean isEmpty() {
    return active.isEmpty() && standby.isEmpty();
  }

  public int size() {
    return active.size() + standby.size();
  }

  /// Whether the task is here in either role.
  public boolean contains(TaskId task) {
    return active.contains(task) || standby.contains(task);
  }

  /// Whether each task of `other` is here in the same role.
  public boolean containsAll(TaskAssignment other) {
    return active.containsAll(other.active) && standby.containsAll(other.standby);
  }

  /// Whether any task of `other` is here in the same role.
  public boolean containsAny(TaskAssignment other) {
    return !Collections.disjoint(active, other.active)
        || !Collections.disjoint(standby, other.standby);
  }

  /// The tasks of both roles.
  public SortedSet<TaskId> all() {
    TreeSet<TaskId> all = new TreeSet<>(active);
    all.addAll(standby);
    return all;
  }
}
