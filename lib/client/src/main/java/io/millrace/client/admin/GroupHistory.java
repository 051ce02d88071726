package io.millrace.client.admin;

import java.util.List;
import java.util.Map;

/// A group's rebalances and departed members since its current coordinator took over.
///
/// @param isReadFromOutside whether clients that are not members keep committing offsets for the
///   group
/// @param rebalances the number of rebalances, by cause
/// @param departures the members that most recently left or were removed, oldest first
public record GroupHistory(
    boolean isReadFromOutside, Map<String, Long> rebalances, List<Departure> departures) {
  static final GroupHistory UNKNOWN = new GroupHistory(false, Map.of(), List.of());

  /// A member that left the group or was removed from it.
  ///
  /// @param cause such as `left` or `session_timeout`
  public record Departure(
      String memberId, String clientId, String host, String cause, long timeMs) {}
}
