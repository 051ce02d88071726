package io.millrace.client.admin;

import java.util.List;
import java.util.Map;

/// The rebalances and departures of a group since its coordinator took it over.
///
/// @param isReadFromOutside whether clients that are no members go on committing offsets for it
/// @param rebalances how many there were, by cause
/// @param departures the last members that dropped out, the oldest first
public record GroupHistory(
    boolean isReadFromOutside, Map<String, Long> rebalances, List<Departure> departures) {
  static final GroupHistory UNKNOWN = new GroupHistory(false, Map.of(), List.of());

  /// A member that dropped out.
  ///
  /// @param cause such as `left` or `session_timeout`
  public record Departure(
      String memberId, String clientId, String host, String cause, long timeMs) {}
}
