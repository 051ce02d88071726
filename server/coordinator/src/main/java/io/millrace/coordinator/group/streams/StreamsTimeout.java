package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.membership.AssignmentProtocol;
import io.millrace.coordinator.group.streams.task.TaskAssignment;
import java.util.SortedMap;

/// The timeouts of streams groups, and the results of their computations.
public sealed interface StreamsTimeout {
  String groupId();

  /// The deadline for a member's next heartbeat.
  record Session(String groupId, String memberId) implements StreamsTimeout {}

  /// The deadline for a member to give up tasks.
  ///
  /// @param epoch of the member, which changes once it has given them up
  record Revocation(String groupId, String memberId, int epoch) implements StreamsTimeout {}

  /// The end of the wait for more members before the first assignment.
  record InitialDelay(String groupId) implements StreamsTimeout {}

  /// A deferred target assignment is due.
  record NextAssignment(String groupId) implements StreamsTimeout {}

  /// A task has computed a target assignment.
  ///
  /// @param targets of the members that the group had when the computation began
  record Computed(
      AssignmentProtocol.Computation<StreamsGroup, TaskAssignment> computation,
      SortedMap<String, TaskAssignment> targets)
      implements StreamsTimeout {
    @Override
    public String groupId() {
      return computation.group().id();
    }
  }
}
