package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.context.Rebalances;
import io.millrace.coordinator.group.membership.AssignmentProtocol;
import java.util.SortedMap;

/// The timeouts of consumer groups, and the results of their computations.
public sealed interface ConsumerTimeout {
  String groupId();

  /// A member has to send a request.
  ///
  /// @param failure says in the log that the member has not done so, as in "it did not sync in
  ///   time"
  record Member(String groupId, String memberId, Rebalances.Reason failure)
      implements ConsumerTimeout {}

  /// A member has to give up partitions.
  ///
  /// @param epoch of the member, which changes when it has given them up
  record Revocation(String groupId, String memberId, int epoch) implements ConsumerTimeout {}

  /// A group gets the target assignment that had to wait.
  record NextAssignment(String groupId) implements ConsumerTimeout {}

  /// A task has computed a target assignment.
  ///
  /// @param targets of the members that the group had when the computation began
  record Computed(
      AssignmentProtocol.Computation<ConsumerGroup> computation,
      SortedMap<String, Assignment> targets)
      implements ConsumerTimeout {
    @Override
    public String groupId() {
      return computation.group().id();
    }
  }
}
