package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.context.Rebalances.Cause;
import io.millrace.coordinator.group.context.Rebalances.Reason;
import io.millrace.coordinator.group.context.Timeouts;
import io.millrace.coordinator.group.membership.EpochTimers;
import java.util.TreeSet;

/// Sets and cancels the timeouts of consumer groups: for heartbeats and revocations, and for the
/// JoinGroup and SyncGroup of members that speak the classic protocol.
final class ConsumerTimers {
  private enum Kind {
    JOIN,
    SYNC
  }

  private final Timeouts<ConsumerTimeout> timeouts;
  private final EpochTimers<ConsumerTimeout> shared;
  private final ConsumerSettings settings;

  /// The members of the classic protocol that have been told to rejoin, by the names of their
  /// timeouts.
  private final TreeSet<String> awaitedJoins = new TreeSet<>();

  ConsumerTimers(Timeouts<ConsumerTimeout> timeouts, ConsumerSettings settings) {
    this.timeouts = timeouts;
    this.shared = new EpochTimers<>(timeouts, "consumer");
    this.settings = settings;
  }

  /// Expects a heartbeat within the session timeout.
  void awaitHeartbeat(String groupId, ConsumerMember member) {
    var classic = member.classic();
    int timeoutMs =
        classic == null ? settings.sessionTimeoutMs(groupId) : classic.sessionTimeoutMs();
    awaitSession(
        groupId,
        member,
        timeoutMs,
        new Reason(Cause.SESSION_TIMEOUT, "sent no heartbeat within its session timeout"));
  }

  /// Removes a member whose subscription is missing in the log, so that it rejoins.
  void expireNow(String groupId, ConsumerMember member) {
    awaitSession(groupId, member, 0, new Reason(Cause.OTHER, "has no subscription in the log"));
  }

  /// Expects a member to revoke partitions within its rebalance timeout.
  void awaitRevocation(String groupId, ConsumerMember member) {
    shared.awaitRevocation(
        groupId,
        member.id(),
        member.metadata().rebalanceTimeoutMs(),
        new ConsumerTimeout.Revocation(groupId, member.id(), member.epoch()));
  }

  void cancelRevocation(String groupId, String memberId) {
    shared.cancelRevocation(groupId, memberId);
  }

  /// Expects a member of the classic protocol to rejoin. The time counts from the first call.
  void awaitJoin(String groupId, ConsumerMember member) {
    if (awaitedJoins.add(name(Kind.JOIN, groupId, member.id()))) {
      int timeoutMs = member.metadata().rebalanceTimeoutMs();
      set(
          Kind.JOIN,
          groupId,
          member,
          timeoutMs,
          new Reason(Cause.REBALANCE_TIMEOUT, "did not rejoin in time"));
    }
  }

  void cancelJoin(String groupId, String memberId) {
    String name = name(Kind.JOIN, groupId, memberId);
    awaitedJoins.remove(name);
    timeouts.cancel(name);
  }

  /// Expects a member of the classic protocol to send its SyncGroup.
  void awaitSync(String groupId, ConsumerMember member) {
    int timeoutMs = member.metadata().rebalanceTimeoutMs();
    set(
        Kind.SYNC,
        groupId,
        member,
        timeoutMs,
        new Reason(Cause.REBALANCE_TIMEOUT, "did not sync in time"));
  }

  void cancelSync(String groupId, String memberId) {
    timeouts.cancel(name(Kind.SYNC, groupId, memberId));
  }

  /// Cancels all timeouts of a member that is gone.
  void cancelAll(String groupId, String memberId) {
    shared.cancelMember(groupId, memberId);
    cancelJoin(groupId, memberId);
    cancelSync(groupId, memberId);
  }

  /// Schedules the next target assignment.
  void awaitAssignment(String groupId, long delayMs) {
    shared.awaitAssignment(groupId, delayMs, new ConsumerTimeout.NextAssignment(groupId));
  }

  void cancelAssignment(String groupId) {
    shared.cancelAssignment(groupId);
  }

  private void awaitSession(String groupId, ConsumerMember member, int timeoutMs, Reason failure) {
    shared.awaitHeartbeat(
        groupId, member.id(), timeoutMs, new ConsumerTimeout.Member(groupId, member.id(), failure));
  }

  private void set(
      Kind kind, String groupId, ConsumerMember member, int timeoutMs, Reason failure) {
    shared.set(
        name(kind, groupId, member.id()),
        timeoutMs,
        new ConsumerTimeout.Member(groupId, member.id(), failure));
  }

  private static String name(Kind kind, String groupId, String memberId) {
    return Timeouts.name("consumer-" + kind, groupId, memberId);
  }
}
