package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.group.context.Timeouts;
import java.time.Duration;

/// Sets and cancels the timeouts of classic groups: one per member, and per group one for the
/// outstanding JoinGroup requests and one for the outstanding SyncGroup requests.
final class ClassicTimers {
  private final Timeouts<ClassicTimeout> timeouts;

  ClassicTimers(Timeouts<ClassicTimeout> timeouts) {
    this.timeouts = timeouts;
  }

  /// Expects a request of the member within its session timeout.
  void awaitHeartbeat(String groupId, ClassicMember member) {
    awaitHeartbeat(groupId, member.id(), member.sessionTimeoutMs());
  }

  void awaitHeartbeat(String groupId, String memberId, int timeoutMs) {
    set(sessionName(groupId, memberId), timeoutMs, new ClassicTimeout.Session(groupId, memberId));
  }

  void cancelHeartbeat(String groupId, String memberId) {
    timeouts.cancel(sessionName(groupId, memberId));
  }

  void awaitMoreMembers(ClassicTimeout.MoreMembers timeout) {
    set(joinName(timeout.groupId()), timeout.delayMs(), timeout);
  }

  void awaitJoins(String groupId, int timeoutMs) {
    set(joinName(groupId), timeoutMs, new ClassicTimeout.Joins(groupId));
  }

  void cancelJoins(String groupId) {
    timeouts.cancel(joinName(groupId));
  }

  void awaitSyncs(String groupId, int generation, int timeoutMs) {
    set(syncName(groupId), timeoutMs, new ClassicTimeout.Syncs(groupId, generation));
  }

  void cancelSyncs(String groupId) {
    timeouts.cancel(syncName(groupId));
  }

  /// Cancels all timeouts of a group that is removed.
  void cancelAll(ClassicGroup group) {
    group.members().forEach(member -> cancelHeartbeat(group.id(), member.id()));
    group.pendingJoins().forEach(memberId -> cancelHeartbeat(group.id(), memberId));
    cancelJoins(group.id());
    cancelSyncs(group.id());
  }

  private static String sessionName(String groupId, String memberId) {
    return Timeouts.name("classic-session", groupId, memberId);
  }

  private static String joinName(String groupId) {
    return "classic-join:" + groupId;
  }

  private static String syncName(String groupId) {
    return "classic-sync:" + groupId;
  }

  private void set(String name, int timeoutMs, ClassicTimeout timeout) {
    timeouts.set(name, Duration.ofMillis(Math.max(timeoutMs, 0)), timeout);
  }
}
