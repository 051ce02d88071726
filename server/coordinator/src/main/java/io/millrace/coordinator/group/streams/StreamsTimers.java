package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.membership.EpochTimers;

/// Sets and cancels the timeouts of streams groups.
record StreamsTimers(EpochTimers<StreamsTimeout> shared) {
  private static final String INITIAL_DELAY = "streams-delay:";

  void awaitHeartbeat(String groupId, String memberId, int timeoutMs) {
    shared.awaitHeartbeat(
        groupId, memberId, timeoutMs, new StreamsTimeout.Session(groupId, memberId));
  }

  /// Starts the rebalance timeout of a member that has tasks to give up, and otherwise cancels it.
  void followRevocation(String groupId, StreamsMember member) {
    if (member.tasks().revoked().isEmpty()) {
      shared.cancelRevocation(groupId, member.id());
    } else {
      shared.awaitRevocation(
          groupId,
          member.id(),
          member.metadata().rebalanceTimeoutMs(),
          new StreamsTimeout.Revocation(groupId, member.id(), member.epoch()));
    }
  }

  void awaitInitialDelay(String groupId, long delayMs) {
    shared.set(INITIAL_DELAY + groupId, delayMs, new StreamsTimeout.InitialDelay(groupId));
  }

  void cancelInitialDelay(String groupId) {
    shared.timeouts().cancel(INITIAL_DELAY + groupId);
  }
}
