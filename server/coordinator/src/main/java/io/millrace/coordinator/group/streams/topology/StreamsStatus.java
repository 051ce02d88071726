package io.millrace.coordinator.group.streams.topology;

import io.millrace.protocol.message.StreamsGroupHeartbeatResponse;
import java.util.Collection;
import java.util.stream.Collectors;

/// The conditions that a heartbeat response reports to a member.
public enum StreamsStatus {
  /// The member's topology has a lower epoch than the group's.
  STALE_TOPOLOGY(0),
  /// The member waits for two heartbeat intervals, and then fails.
  MISSING_SOURCE_TOPICS(1),
  /// The member fails at once, with the detail as its message.
  INCORRECTLY_PARTITIONED_TOPICS(2),
  MISSING_INTERNAL_TOPICS(3),
  SHUTDOWN_APPLICATION(4),
  ASSIGNMENT_DELAYED(5),
  /// Clients of version 0 fail on this code.
  MISSING_CLIENT_TAGS(6);

  private final byte code;

  StreamsStatus(int code) {
    this.code = (byte) code;
  }

  public byte code() {
    return code;
  }

  public StreamsGroupHeartbeatResponse.Status with(String detail) {
    return StreamsGroupHeartbeatResponse.Status.builder()
        .statusCode(code)
        .statusDetail(detail)
        .build();
  }

  /// Lists the first few items for a detail, which is sent with every heartbeat.
  public static String firstOf(Collection<String> items) {
    int shown = 3;
    String text = items.stream().limit(shown).collect(Collectors.joining(", "));
    return items.size() > shown ? text + " and " + (items.size() - shown) + " more" : text;
  }
}
