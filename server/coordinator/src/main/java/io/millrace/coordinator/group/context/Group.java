package io.millrace.coordinator.group.context;

import io.millrace.coordinator.StateRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// A group of any kind, as seen by offsets, listings and deletion.
public interface Group {
  String id();

  /// The kind of group as ListGroups names it, such as `classic` or `consumer` (KIP-848).
  String type();

  /// The state of the group as ListGroups names it, such as `Empty` or `Stable`.
  String state();

  /// The protocol type as JoinGroup names it: `consumer` for consumers; empty for a group without
  /// members that only keeps offsets.
  String protocolType();

  /// The number of members.
  int size();

  /// Estimates the group's heap size beyond that of an empty group, excluding offsets. Every call
  /// returns the same value.
  default long heapBytes() {
    return 0;
  }

  /// One member's share of that size; 0 if there is no such member.
  ///
  /// @param instanceId identifies a static member that rejoins without its member id
  default long heapBytesOf(String memberId, @Nullable String instanceId) {
    return 0;
  }

  /// Whether there are no members.
  boolean isEmpty();

  /// Whether members are about to join the group, so that it must not be removed although it is
  /// empty.
  default boolean isExpectingMembers() {
    return false;
  }

  /// Whether the group has state at the share coordinator, so that only a request may remove it.
  default boolean hasStateElsewhere() {
    return false;
  }

  /// Whether the group may be removed once it has no offsets.
  default boolean isUnused() {
    return isEmpty() && !isExpectingMembers() && !hasStateElsewhere();
  }

  /// Whether a member subscribes to `topic`: then its offsets do not expire and may not be deleted.
  boolean isSubscribedTo(String topic);

  /// The error for a client that may not commit offsets; `NONE` if it may.
  ///
  /// @param memberId empty for a client that is not a member
  /// @param generationOrEpoch of the member; negative for a client that is not a member
  /// @param isTransactional whether the request is a TxnOffsetCommit, whose older versions name no
  ///   member
  ErrorCode checkOffsetCommit(
      String memberId,
      @Nullable String instanceId,
      int generationOrEpoch,
      boolean isTransactional,
      short version);

  /// The error for a client that may commit offsets ([#checkOffsetCommit]), but not for this
  /// partition; `NONE` if it may.
  ///
  /// @param topic the id of the topic; zero if there is no such topic
  default ErrorCode checkPartitionCommit(
      String memberId, int generationOrEpoch, String topicName, Uuid topic, int partition) {
    return ErrorCode.NONE;
  }

  /// The error for a client that may not fetch offsets; `NONE` if it may.
  default ErrorCode checkOffsetFetch(@Nullable String memberId, int memberEpoch) {
    return ErrorCode.NONE;
  }

  /// `NONE` if the group may be deleted, else `NON_EMPTY_GROUP`.
  default ErrorCode checkDelete() {
    return isEmpty() ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP;
  }

  /// `NONE` if offsets of topics that no member reads may be deleted.
  default ErrorCode checkOffsetDelete() {
    return ErrorCode.NONE;
  }

  /// When retention starts for an offset committed at `commitMs`, in milliseconds since the Unix
  /// epoch. Empty if the group's offsets do not expire in its current state.
  default OptionalLong retentionStartMs(long commitMs) {
    return OptionalLong.of(commitMs);
  }

  /// The records that remove the group itself, not its offsets.
  List<StateRecord> tombstones();
}
