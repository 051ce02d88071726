package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.context.Timeouts;
import java.time.Duration;

/// Sets and cancels the timeouts of streams groups.
record StreamsTimers(Timeouts<StreamsTimeout> timeouts) {
  private static final String SESSION = "streams-session";
  private static final String REVOCATION = "streams-revocation";
  private static final String INITIAL_DELAY = "streams-delay:";
  private static final String ASSIGNMENT = "streams-assign:";

  void awaitHeartbeat(String groupId, String memberId, int timeoutMs) {
    set(
        Timeouts.name(SESSION, groupId, memberId),
        timeoutMs,
        new StreamsTimeout.Session(groupId, memberId));
  }

  /// Starts the rebalance timeout of a member that has tasks to give up, and otherwise cancels it.
  void followRevocation(String groupId, StreamsMember member) {
    String name = Timeouts.name(REVOCATION, groupId, member.id());
    if (member.tasks().revoked().isEmpty()) {
      timeouts.cancel(name);
    } else {
      set(
          name,
          member.metadata().rebalanceTimeoutMs(),
          new StreamsTimeout.Revocation(groupId, member.id(), member.epoch()));
    }
  }

  void cancelMember(String groupId, String memberId) {
    timeouts.cancel(Timeouts.name(SESSION, groupId, memberId));
    timeouts.cancel(Timeouts.name(REVOCATION, groupId, memberId));
  }

  void awaitInitialDelay(String groupId, long delayMs) {
    set(INITIAL_DELAY + groupId, delayMs, new StreamsTimeout.InitialDelay(groupId));
  }

  void awaitAssignment(String groupId, long delayMs) {
    set(ASSIGNMENT + groupId, delayMs, new StreamsTimeout.NextAssignment(groupId));
  }

  void cancelGroup(String groupId) {
    timeouts.cancel(INITIAL_DELAY + groupId);
    timeouts.cancel(ASSIGNMENT + groupId);
  }

  private void set(String name, long timeoutMs, StreamsTimeout timeout) {
    timeouts.set(name, Duration.ofMillis(Math.max(0, timeoutMs)), timeout);
  }
}
