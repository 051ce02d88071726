package io.millrace.coordinator.group.membership;

import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.protocol.Uuid;

/// What [Reconciliation] needs of a group in which each partition has one owner.
public interface Membership {
  Target<Assignment> target();

  /// Whether another member has the partition, or may still read it.
  boolean isOwnedByAnother(String memberId, Uuid topic, int partition);
}
