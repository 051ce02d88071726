package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.Now;
import io.millrace.coordinator.group.context.Group;
import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.group.membership.GroupDraft;
import org.jspecify.annotations.Nullable;

/// Converts a group between the classic and the consumer protocol (KIP-848) while it has members.
public interface ProtocolChanges {
  /// Whether a group is a classic group. No other kind can become a consumer group, even if it is
  /// empty: it may have state elsewhere, as a share group has (KIP-932).
  boolean isClassic(Group group);

  /// Adds the members of a classic group to the consumer group that replaces it. Returns the reason
  /// if that is not possible, else null.
  @Nullable Refusal addMembers(Group other, GroupDraft<ConsumerGroup> draft);

  /// Replaces a consumer group by a classic group if all its members speak the classic protocol.
  /// Returns null if the group stays a consumer group.
  ///
  /// @param written the group as stored in the log
  /// @param next the group after the pending membership change
  @Nullable GroupDraft<ConsumerGroup> toClassicGroup(
      ConsumerGroup written, ConsumerGroup next, Now now);
}
