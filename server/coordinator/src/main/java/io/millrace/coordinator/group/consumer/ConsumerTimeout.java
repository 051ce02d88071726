package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.context.Rebalances;
import io.millrace.coordinator.group.membership.AssignmentProtocol;
import java.util.SortedMap;

/// The timeouts of consumer groups, and the results of their computations.
public sealed interface ConsumerTimeout {
  String groupId();

  /// A deadline for a member's next request.
  ///
  /// @param failure the reason to log if it is missed, such as "it did not sync in time"
  record Member(String groupId, String memberId, Rebalances.Reason failure)
      implements ConsumerTimeout {}

  /// A deadline for a member to revoke partitions.
  ///
  /// @param epoch of the member, which changes once it has revoked them
  record Revocation(String groupId, String memberId, int epoch) implements ConsumerTimeout {}

  /// A deferred target assignment is due.
  record NextAssignment(String groupId) implements ConsumerTimeout {}

  /// A task has run a slice of a search.
  record Searched(TopicSearch before, TopicSearch after) implements ConsumerTimeout {
    @Override
    public String groupId() {
      return before.groupId();
    }
  }

  /// A task has computed a target assignment.
  ///
  /// @param targets of the members that the group had when the computation began
  record Computed(
      AssignmentProtocol.Computation<ConsumerGroup, Assignment> computation,
      SortedMap<String, Assignment> targets)
      implements ConsumerTimeout {
    @Override
    public String groupId() {
      return computation.group().id();
    }
  }
}
