package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.record.StreamsGroupMemberMetadataValue;
import io.millrace.coordinator.group.streams.task.MemberTasks;
import org.jspecify.annotations.Nullable;

/// A member of a streams group: one thread of an application's process. Immutable.
///
/// @param metadata the properties that it has sent
/// @param tasks its epoch and tasks
public record StreamsMember(
    String id, StreamsGroupMemberMetadataValue metadata, MemberTasks tasks) {
  /// The epoch in the request of a member that joins.
  static final int JOIN_EPOCH = 0;

  /// The epoch of a static member that has left and will come back.
  static final int LEAVE_STATIC_EPOCH = -2;

  static final StreamsGroupMemberMetadataValue NO_METADATA =
      StreamsGroupMemberMetadataValue.builder()
          .instanceId(null)
          .rackId(null)
          .topologyEpoch(-1)
          .build();

  static StreamsMember joining(String id) {
    return new StreamsMember(id, NO_METADATA, MemberTasks.NEW);
  }

  StreamsMember with(StreamsGroupMemberMetadataValue newMetadata) {
    return new StreamsMember(id, newMetadata, tasks);
  }

  StreamsMember with(MemberTasks newTasks) {
    return new StreamsMember(id, metadata, newTasks);
  }

  int epoch() {
    return tasks.epoch();
  }

  @Nullable String instanceId() {
    return metadata.instanceId();
  }
}
