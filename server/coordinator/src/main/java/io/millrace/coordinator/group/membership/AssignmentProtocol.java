package io.millrace.coordinator.group.membership;

import io.millrace.coordinator.StateRecord;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// What [TargetAssignments] needs from one type of group: its assignor, its records and its timers.
public interface AssignmentProtocol<G, A> {
  /// Computes a target assignment. It reads only immutable state, so any task may run it.
  interface Computation<G, A> {
    /// The group as it was when the computation was created.
    G group();

    /// Whether the computation takes too long to run inside a command.
    boolean exceeds(long maxSteps);

    /// Returns the target of each member.
    SortedMap<String, A> run();
  }

  /// Returns null if the group cannot have a new target now.
  @Nullable Computation<G, A> computation(G group);

  /// Runs a computation on a task of its own. The result goes to [TargetAssignments#take].
  void start(Computation<G, A> computation);

  /// Returns the targets of the members of `now`, from those that were computed for `before`. A
  /// static member may have rejoined with a new id, which does not change the epoch.
  SortedMap<String, A> ofPresentMembers(G before, G now, SortedMap<String, A> targets);

  /// Returns the number of partitions in a target that is too large for a record; otherwise 0.
  default int excessPartitions(String groupId, String memberId, A target, long limitBytes) {
    return 0;
  }

  StateRecord targetRecord(String groupId, String memberId, A target);

  StateRecord targetEpochRecord(String groupId, int epoch, long wallMs);

  /// The minimum time between two target assignments of a group (KIP-1263).
  long intervalMs(String groupId);

  /// Schedules a call of [TargetAssignments#update].
  void schedule(String groupId, long delayMs);

  void cancelScheduled(String groupId);
}
