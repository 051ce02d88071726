package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.context.SubscribedTopics;
import io.millrace.coordinator.group.record.StreamsGroupMemberMetadataValue;
import io.millrace.coordinator.group.streams.task.TaskAssignment;
import io.millrace.coordinator.group.streams.task.TaskId;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// Finds members of a streams group by instance id or task. Immutable: [#changed] returns the index
/// after a change of one member, at a cost proportional to that member's tasks.
///
/// @param byInstance the ids of static members
/// @param holders the ids of the members that may be running each task, in order
/// @param endpointHash changes with the endpoints of the members and with the tasks behind them
/// @param heapBytes an estimate of the heap that the members take
public record StreamsIndex(
    PSortedMap<String, String> byInstance,
    PSortedMap<TaskId, List<String>> holders,
    long endpointHash,
    long heapBytes) {
  static final StreamsIndex EMPTY = new StreamsIndex(TreePMap.empty(), TreePMap.empty(), 0, 0);

  StreamsIndex changed(@Nullable StreamsMember before, @Nullable StreamsMember after) {
    PSortedMap<String, String> instances = byInstance;
    String oldInstance = before == null ? null : before.instanceId();
    if (oldInstance != null) {
      instances = instances.minus(oldInstance);
    }
    String newInstance = after == null ? null : after.instanceId();
    if (after != null && newInstance != null) {
      instances = instances.plus(newInstance, after.id());
    }
    return new StreamsIndex(
        instances,
        withHolder(withHolder(holders, before, after, false), after, before, true),
        endpointHash + endpointHash(after) - endpointHash(before),
        heapBytes + StreamsSizes.of(after) - StreamsSizes.of(before));
  }

  /// Adds or removes `member` as a holder of those of its tasks that `except` does not hold.
  private static PSortedMap<TaskId, List<String>> withHolder(
      PSortedMap<TaskId, List<String>> holders,
      @Nullable StreamsMember member,
      @Nullable StreamsMember except,
      boolean isAdded) {
    if (member == null) {
      return holders;
    }
    PSortedMap<TaskId, List<String>> result = holders;
    for (TaskId task : member.tasks().held()) {
      if (except == null || !except.tasks().holds(task)) {
        TreeSet<String> ids = new TreeSet<>(result.getOrDefault(task, List.of()));
        if (isAdded) {
          ids.add(member.id());
        } else {
          ids.remove(member.id());
        }
        result = ids.isEmpty() ? result.minus(task) : result.plus(task, List.copyOf(ids));
      }
    }
    return result;
  }

  /// A hash of what a member contributes to the endpoints of its group; 0 if it has no endpoint.
  private static long endpointHash(@Nullable StreamsMember member) {
    StreamsGroupMemberMetadataValue.Endpoint endpoint =
        member == null ? null : member.metadata().userEndpoint();
    if (member == null || endpoint == null) {
      return 0;
    }
    long hash = SubscribedTopics.mix(endpoint.host().hashCode(), endpoint.port());
    TaskAssignment assigned = member.tasks().assigned();
    for (SortedSet<TaskId> role : List.of(assigned.active(), assigned.standby())) {
      hash = SubscribedTopics.mix(hash, role.size());
      for (TaskId task : role) {
        hash =
            SubscribedTopics.mix(
                SubscribedTopics.mix(hash, task.subtopology().hashCode()), task.partition());
      }
    }
    return hash;
  }
}
