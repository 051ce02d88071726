package io.millrace.coordinator.group.offset;

import io.millrace.coordinator.Answer;
import io.millrace.metadata.Trash;
import io.millrace.protocol.message.ErrorCode;
import org.jspecify.annotations.Nullable;

/// The timeouts for offset removal: the next periodic check, or the next step of a long operation.
public sealed interface OffsetTimeout {
  /// Removes offsets whose retention time is over.
  ///
  /// @param from the id of the group to begin with
  record Expiry(String from) implements OffsetTimeout {}

  /// Removes the offsets of deleted topics.
  record DeletedTopics() implements OffsetTimeout {}

  /// The next step of moving the offsets of deleted and undeleted topics.
  ///
  /// @param from the group to continue with; empty to begin a pass
  /// @param cleanFor the trash for which the groups before it have nothing left to move, if any
  record Moves(String from, @Nullable Trash cleanFor) implements OffsetTimeout {}

  /// Deletes the next offsets of a group, and finally the group.
  ///
  /// @param answer to the deletion request
  record GroupDeletion(String groupId, Answer<ErrorCode> answer) implements OffsetTimeout {}
}
