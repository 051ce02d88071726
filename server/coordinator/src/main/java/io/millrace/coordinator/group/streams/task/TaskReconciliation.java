package io.millrace.coordinator.group.streams.task;

import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Moves a member a step towards its target assignment. First the member gives up the tasks that
/// are not in its target. It gets new tasks after their former owners have given them up.
///
/// A task has one active owner at a time. A process runs a task in at most one of its threads,
/// whatever the role, because the threads share a state directory.
///
/// A task that only changes its role stays with the member throughout, so that the client keeps its
/// stores open.
///
/// @param reported the tasks that the member reports as its own; null if it does not report any
public record TaskReconciliation(
    MemberTasks current,
    int targetEpoch,
    TaskAssignment target,
    Others others,
    @Nullable TaskAssignment reported) {
  /// The tasks that the other members of the group hold.
  public interface Others {
    boolean isActiveElsewhere(TaskId task);

    /// Whether another member of the same process holds the task in either role.
    boolean isInSameProcess(TaskId task);
  }

  /// The state of the member after this step.
  public MemberTasks next() {
    return switch (current.state()) {
      case STABLE -> current.epoch() == targetEpoch ? current : towardsTarget(current.epoch());
      // A further revocation gets its own epoch, and with it its own timeout.
      case UNREVOKED_TASKS ->
          mayStillRun(current.revoked()) ? current : towardsTarget(current.epoch() + 1);
      case UNRELEASED_TASKS, UNKNOWN -> towardsTarget(current.epoch());
    };
  }

  private boolean mayStillRun(TaskAssignment tasks) {
    return reported == null || tasks.containsAny(reported);
  }

  /// @param revocationEpoch the epoch of the member if it has to give up tasks first
  private MemberTasks towardsTarget(int revocationEpoch) {
    TaskAssignment kept = new TaskAssignment(new TreeSet<>(), new TreeSet<>());
    TaskAssignment revoked = new TaskAssignment(new TreeSet<>(), new TreeSet<>());
    for (TaskId task : current.assigned().active()) {
      (target.active().contains(task) ? kept : revoked).active().add(task);
      if (target.standby().contains(task) && !others.isInSameProcess(task)) {
        kept.standby().add(task);
      }
    }
    for (TaskId task : current.assigned().standby()) {
      (target.contains(task) ? kept : revoked).standby().add(task);
    }
    if (!revoked.isEmpty() && mayStillRun(revoked)) {
      return at(revocationEpoch, MemberTasks.State.UNREVOKED_TASKS, kept, revoked);
    }
    for (TaskId task : target.active()) {
      if (!others.isActiveElsewhere(task) && !others.isInSameProcess(task)) {
        kept.active().add(task);
        kept.standby().remove(task);
      }
    }
    for (TaskId task : target.standby()) {
      if (!others.isInSameProcess(task)) {
        kept.standby().add(task);
      }
    }
    MemberTasks.State state =
        kept.containsAll(target) ? MemberTasks.State.STABLE : MemberTasks.State.UNRELEASED_TASKS;
    return at(targetEpoch, state, kept, TaskAssignment.EMPTY);
  }

  private MemberTasks at(
      int epoch, MemberTasks.State state, TaskAssignment assigned, TaskAssignment revoked) {
    TreeMap<TaskId, Integer> since = new TreeMap<>();
    for (TaskAssignment tasks : List.of(assigned, revoked)) {
      for (TaskId task : tasks.active()) {
        boolean isKept = current.assigned().active().contains(task);
        since.put(task, isKept ? current.activeSince().getOrDefault(task, epoch) : epoch);
      }
    }
    int previous = epoch == current.epoch() ? current.previousEpoch() : current.epoch();
    return new MemberTasks(epoch, previous, state, assigned, revoked, since);
  }
}
