package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.record.StreamsGroupMetadataValue.LastAssignmentConfig;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.GroupKeys;
import java.util.List;

/// The current settings of one streams group.
record StreamsSettings(Config config) {
  static final String PROTOCOL_DISABLED =
      "The streams protocol is switched off (group.coordinator.rebalance.protocols).";

  static StreamsSettings of(GroupContext<?> context, String groupId) {
    return new StreamsSettings(context.settings().group(groupId));
  }

  static boolean isProtocolEnabled(GroupContext<?> context) {
    return context
        .settings()
        .broker()
        .get(BrokerKeys.GROUP_COORDINATOR_REBALANCE_PROTOCOLS)
        .contains("streams");
  }

  int sessionTimeoutMs() {
    return config.get(GroupKeys.STREAMS_SESSION_TIMEOUT_MS);
  }

  int heartbeatIntervalMs() {
    int interval = config.get(GroupKeys.STREAMS_HEARTBEAT_INTERVAL_MS);
    // The broker's defaults may leave no time for a heartbeat within a session.
    return interval < sessionTimeoutMs() ? interval : Math.max(1, sessionTimeoutMs() / 2);
  }

  int initialDelayMs() {
    return config.get(GroupKeys.STREAMS_INITIAL_REBALANCE_DELAY_MS);
  }

  int assignmentIntervalMs() {
    return config.get(GroupKeys.STREAMS_ASSIGNMENT_INTERVAL_MS);
  }

  int standbyReplicas() {
    return config.get(GroupKeys.STREAMS_NUM_STANDBY_REPLICAS);
  }

  /// The client tags that every member should have.
  List<String> tags() {
    return config.get(GroupKeys.STREAMS_RACK_AWARE_ASSIGNMENT_TAGS);
  }

  int taskOffsetIntervalMs() {
    return config.get(GroupKeys.STREAMS_TASK_OFFSET_INTERVAL_MS);
  }

  long acceptableRecoveryLag() {
    return config.get(GroupKeys.STREAMS_ACCEPTABLE_RECOVERY_LAG);
  }

  /// The settings that are stored with the group epoch, so that a change causes a rebalance.
  List<LastAssignmentConfig> ofAssignment() {
    LastAssignmentConfig standbys =
        entry("num.standby.replicas", String.valueOf(standbyReplicas()));
    return tags().isEmpty()
        ? List.of(standbys)
        : List.of(standbys, entry("rack.aware.assignment.tags", String.join(",", tags())));
  }

  private static LastAssignmentConfig entry(String key, String value) {
    return LastAssignmentConfig.builder().key(key).value(value).build();
  }
}
