package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.streams.task.TaskAssignment;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The target assignment of a streams group. Immutable.
///
/// @param epoch the group epoch for which it was computed
/// @param computedMs when it was computed, in milliseconds since the Unix epoch; 0 if it never was
/// @param heapBytes an estimate of the heap that the assignments take
public record TaskTarget(
    int epoch, long computedMs, PSortedMap<String, TaskAssignment> byMember, long heapBytes) {
  /// The epoch is 1 because members get it while they wait, and their epoch 0 means joining.
  static final TaskTarget NONE = new TaskTarget(1, 0, TreePMap.empty(), 0);

  /// Returns the target of a member, which is empty if it has none.
  TaskAssignment of(String memberId) {
    return byMember.getOrDefault(memberId, TaskAssignment.EMPTY);
  }

  /// @param tasks null to remove the member
  TaskTarget with(String memberId, @Nullable TaskAssignment tasks) {
    return new TaskTarget(
        epoch,
        computedMs,
        tasks == null ? byMember.minus(memberId) : byMember.plus(memberId, tasks),
        heapBytes + StreamsSizes.ofTarget(tasks) - StreamsSizes.ofTarget(byMember.get(memberId)));
  }

  TaskTarget at(int newEpoch, long newComputedMs) {
    return new TaskTarget(newEpoch, newComputedMs, byMember, heapBytes);
  }
}
