package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.HeapSizes;
import io.millrace.coordinator.group.record.StreamsGroupMemberMetadataValue;
import io.millrace.coordinator.group.streams.task.TaskAssignment;
import io.millrace.coordinator.group.streams.task.TaskId;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Estimates the heap that the parts of a streams group take.
final class StreamsSizes {
  /// The size of a group without members and topology, on top of what every group takes.
  static final int GROUP_BYTES = 700;

  /// A task in a target assignment.
  static final int TARGET_TASK_BYTES = 70;

  /// A member without its names and tasks: it is in several maps, and has timers.
  private static final int MEMBER_BYTES = 1_000;

  /// A task that a member holds: its epoch, and its entry in the index of the holders.
  private static final int HELD_TASK_BYTES = 240;

  private static final int OFFSET_BYTES = 90;

  private StreamsSizes() {}

  static long of(@Nullable StreamsMember member) {
    if (member == null) {
      return 0;
    }
    StreamsGroupMemberMetadataValue metadata = member.metadata();
    long bytes = MEMBER_BYTES + 4 * HeapSizes.of(member.id()) + HeapSizes.of(metadata.processId());
    bytes += HeapSizes.of(metadata.instanceId()) + HeapSizes.of(metadata.rackId());
    bytes += HeapSizes.of(metadata.clientId()) + HeapSizes.of(metadata.clientHost());
    StreamsGroupMemberMetadataValue.Endpoint endpoint = metadata.userEndpoint();
    bytes += endpoint == null ? 0 : HeapSizes.of(endpoint.host());
    for (StreamsGroupMemberMetadataValue.KeyValue tag : metadata.clientTags()) {
      bytes += HeapSizes.ENTRY + HeapSizes.of(tag.key()) + HeapSizes.of(tag.value());
    }
    return bytes
        + of(member.tasks().assigned(), HELD_TASK_BYTES)
        + of(member.tasks().revoked(), HELD_TASK_BYTES);
  }

  static long ofTarget(@Nullable TaskAssignment target) {
    return target == null ? 0 : 200 + of(target, TARGET_TASK_BYTES);
  }

  static long ofOffsets(SortedMap<TaskId, Long> offsets) {
    return offsets.keySet().stream()
        .mapToLong(task -> OFFSET_BYTES + HeapSizes.of(task.subtopology()))
        .sum();
  }

  /// The tasks of a subtopology share the string of its id.
  private static long of(TaskAssignment tasks, int taskBytes) {
    return (long) taskBytes * tasks.size()
        + Stream.of(tasks.active(), tasks.standby())
            .flatMap(role -> role.stream().map(TaskId::subtopology).distinct())
            .mapToLong(HeapSizes::of)
            .sum();
  }
}
