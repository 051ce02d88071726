package io.millrace.coordinator.group.membership;

import io.millrace.protocol.Uuid;

/// A group whose partitions the coordinator assigns, at one moment. Immutable.
public interface Membership {
  String id();

  /// The group epoch, which grows with every change of members, subscriptions or topics.
  int epoch();

  Target target();

  /// Whether another member has the partition, or may still read it.
  boolean isOwnedByAnother(String memberId, Uuid topic, int partition);
}
