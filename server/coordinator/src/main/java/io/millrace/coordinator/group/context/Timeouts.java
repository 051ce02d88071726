package io.millrace.coordinator.group.context;

import java.time.Duration;

/// The timeouts of one [GroupPart]. They are data, so that classes that set a timeout do not depend
/// on those that handle it.
///
/// @param <T> the argument of [GroupPart#onTimeout]
public interface Timeouts<T> {
  /// Sets a timeout. It replaces the timeout with this name, if there is one.
  void set(String name, Duration delay, T timeout);

  /// Cancels the timeout with this name, if there is one.
  void cancel(String name);

  /// The name of a timeout of a member. Ids of groups and members may contain any character, so the
  /// length keeps them apart.
  static String name(String kind, String groupId, String memberId) {
    return kind + ":" + groupId.length() + ":" + groupId + ":" + memberId;
  }
}
