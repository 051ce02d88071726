package io.millrace.coordinator.group.streams.task;

import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/// The epoch and the tasks that a member has reached. Immutable.
///
/// @param previousEpoch the epoch before, which the member uses until it gets the response with
///   `epoch`
/// @param assigned the tasks that it may run
/// @param revoked the tasks that it must give up and may still run
/// @param activeSince the epoch in which it got each active task, whether assigned or revoked
public record MemberTasks(
    int epoch,
    int previousEpoch,
    State state,
    TaskAssignment assigned,
    TaskAssignment revoked,
    SortedMap<TaskId, Integer> activeSince) {
  public static final MemberTasks NEW =
      new MemberTasks(
          0,
          0,
          State.STABLE,
          TaskAssignment.EMPTY,
          TaskAssignment.EMPTY,
          Collections.emptySortedMap());

  /// A member's state while it is reconciled. The codes differ from those of consumer groups.
  public enum State {
    /// The member has the target assignment of its epoch.
    STABLE(1),
    /// The member still has tasks to give up.
    UNREVOKED_TASKS(2),
    /// Other members still run tasks of its target.
    UNRELEASED_TASKS(3),
    /// A state written by a newer version.
    UNKNOWN(127);

    private final byte code;

    State(int code) {
      this.code = (byte) code;
    }

    public byte code() {
      return code;
    }

    public static State forCode(byte code) {
      for (State state : values()) {
        if (state.code == code) {
          return state;
        }
      }
      return UNKNOWN;
    }
  }

  public boolean isReconciledTo(int targetEpoch) {
    return state == State.STABLE && epoch == targetEpoch;
  }

  /// Whether the member may be running the task in either role.
  public boolean holds(TaskId task) {
    return assigned.contains(task) || revoked.contains(task);
  }

  /// All tasks that the member [holds][#holds].
  public SortedSet<TaskId> held() {
    SortedSet<TaskId> held = assigned.all();
    held.addAll(revoked.all());
    return held;
  }

  /// The state of a static member that has stopped, or of its successor. The tasks stay assigned,
  /// and count as owned since epoch 0, with which the successor joins.
  public MemberTasks handedOver(int newEpoch, int newPreviousEpoch) {
    TreeMap<TaskId, Integer> since = new TreeMap<>();
    assigned.active().forEach(task -> since.put(task, 0));
    return new MemberTasks(
        newEpoch, newPreviousEpoch, state, assigned, TaskAssignment.EMPTY, since);
  }
}
