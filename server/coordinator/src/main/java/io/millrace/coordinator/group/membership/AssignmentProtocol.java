package io.millrace.coordinator.group.membership;

import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.assignor.Assignment;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// What [TargetAssignments] needs from one type of group: its assignor, its records and its timers.
public interface AssignmentProtocol<G extends Membership> {
  /// Computes a target assignment. It reads only immutable state, so any task may run it.
  interface Computation<G> {
    /// The group as it was when the computation was created.
    G group();

    /// Whether the computation takes too long to run inside a command.
    boolean exceeds(long maxSteps);

    /// Returns the target of each member.
    SortedMap<String, Assignment> run();
  }

  Computation<G> computation(G group);

  /// Runs a computation on a task of its own. The result goes to [TargetAssignments#take].
  void start(Computation<G> computation);

  /// Returns the id that a member of `before` has in `now`; null if it has left. A static member
  /// may come back under another id.
  @Nullable String currentId(G before, G now, String memberId);

  StateRecord targetRecord(String groupId, String memberId, Assignment target);

  StateRecord targetEpochRecord(String groupId, int epoch, long wallMs);

  /// The minimum time between two target assignments of a group (KIP-1263).
  long intervalMs(String groupId);

  /// Schedules a call of [TargetAssignments#update].
  void schedule(String groupId, long delayMs);

  void cancelScheduled(String groupId);
}
