package io.millrace.coordinator.group.membership;

import io.millrace.coordinator.group.context.Timeouts;
import java.time.Duration;

/// The timeouts that all groups with epochs have: the session and the revocation of a member, and
/// the next target assignment of a group.
///
/// @param kind keeps the names of the timeouts apart from those of other types of group
public record EpochTimers<T>(Timeouts<T> timeouts, String kind) {
  public void awaitHeartbeat(String groupId, String memberId, long timeoutMs, T timeout) {
    set(sessionName(groupId, memberId), timeoutMs, timeout);
  }

  public void awaitRevocation(String groupId, String memberId, long timeoutMs, T timeout) {
    set(revocationName(groupId, memberId), timeoutMs, timeout);
  }

  public void cancelRevocation(String groupId, String memberId) {
    timeouts.cancel(revocationName(groupId, memberId));
  }

  /// Cancels the timeouts of a member that is gone.
  public void cancelMember(String groupId, String memberId) {
    timeouts.cancel(sessionName(groupId, memberId));
    cancelRevocation(groupId, memberId);
  }

  public void awaitAssignment(String groupId, long delayMs, T timeout) {
    set(assignmentName(groupId), delayMs, timeout);
  }

  public void cancelAssignment(String groupId) {
    timeouts.cancel(assignmentName(groupId));
  }

  /// Sets a timeout that only one type of group has.
  public void set(String name, long timeoutMs, T timeout) {
    timeouts.set(name, Duration.ofMillis(Math.max(0, timeoutMs)), timeout);
  }

  private String sessionName(String groupId, String memberId) {
    return Timeouts.name(kind + "-session", groupId, memberId);
  }

  private String revocationName(String groupId, String memberId) {
    return Timeouts.name(kind + "-revocation", groupId, memberId);
  }

  private String assignmentName(String groupId) {
    return kind + "-assign:" + groupId;
  }
}
