package io.millrace.coordinator.group.share;

import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.membership.AssignmentProtocol;
import java.util.SortedMap;

/// The timeouts of share groups, and the results of their computations.
public sealed interface ShareTimeout {
  String groupId();

  /// A member has sent no heartbeat within the session timeout.
  record Session(String groupId, String memberId) implements ShareTimeout {}

  /// The group needs a new target assignment, or topics have changed.
  record Review(String groupId) implements ShareTimeout {}

  /// A task has computed a target assignment.
  record Computed(
      AssignmentProtocol.Computation<ShareGroup, Assignment> computation,
      SortedMap<String, Assignment> targets)
      implements ShareTimeout {
    @Override
    public String groupId() {
      return computation.group().id();
    }
  }
}
