package io.millrace.coordinator.group.offset;

import io.millrace.coordinator.Answer;
import io.millrace.protocol.message.ErrorCode;

/// The timeouts for offset removal: the next periodic check, or the next step of a long operation.
public sealed interface OffsetTimeout {
  /// Removes offsets whose retention time is over.
  ///
  /// @param from the id of the group to begin with
  record Expiry(String from) implements OffsetTimeout {}

  /// Removes the offsets of deleted topics.
  record DeletedTopics() implements OffsetTimeout {}

  /// Deletes the next offsets of a group, and finally the group.
  ///
  /// @param answer to the deletion request
  record GroupDeletion(String groupId, Answer<ErrorCode> answer) implements OffsetTimeout {}
}
