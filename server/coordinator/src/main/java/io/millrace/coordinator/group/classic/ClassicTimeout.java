package io.millrace.coordinator.group.classic;

/// The timeouts of classic groups.
public sealed interface ClassicTimeout {
  String groupId();

  /// A member has to send a request within its session timeout.
  record Session(String groupId, String memberId) implements ClassicTimeout {}

  /// The initial rebalance delay, which waits for more members. It restarts if some have joined,
  /// until the rebalance timeout is used up.
  ///
  /// @param delayMs the length of this delay
  /// @param remainingMs how much of the rebalance timeout is left after it
  record MoreMembers(String groupId, int delayMs, int remainingMs) implements ClassicTimeout {}

  /// Every member has to send a JoinGroup within the rebalance timeout.
  record Joins(String groupId) implements ClassicTimeout {}

  /// Every member of a generation has to send a SyncGroup within the rebalance timeout.
  record Syncs(String groupId, int generation) implements ClassicTimeout {}
}
