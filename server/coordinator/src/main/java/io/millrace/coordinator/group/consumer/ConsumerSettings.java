package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.assignor.Assignor;
import io.millrace.coordinator.group.context.GroupSettings;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.ConfigKey;
import io.millrace.metadata.config.GroupKeys;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/// The current settings of consumer groups.
public final class ConsumerSettings {
  static final String PROTOCOL_DISABLED =
      "The consumer protocol is switched off (group.coordinator.rebalance.protocols)";

  private final GroupSettings settings;

  public ConsumerSettings(GroupSettings settings) {
    this.settings = settings;
  }

  boolean isProtocolEnabled() {
    return settings
        .broker()
        .get(BrokerKeys.GROUP_COORDINATOR_REBALANCE_PROTOCOLS)
        .contains("consumer");
  }

  int sessionTimeoutMs(String groupId) {
    return limited(
        groupId,
        GroupKeys.CONSUMER_SESSION_TIMEOUT_MS,
        BrokerKeys.GROUP_CONSUMER_MIN_SESSION_TIMEOUT_MS,
        BrokerKeys.GROUP_CONSUMER_MAX_SESSION_TIMEOUT_MS);
  }

  int heartbeatIntervalMs(String groupId) {
    // The limits may leave no time for a heartbeat within a session.
    int longest = Math.max(1, sessionTimeoutMs(groupId) / 2);
    int interval =
        limited(
            groupId,
            GroupKeys.CONSUMER_HEARTBEAT_INTERVAL_MS,
            BrokerKeys.GROUP_CONSUMER_MIN_HEARTBEAT_INTERVAL_MS,
            BrokerKeys.GROUP_CONSUMER_MAX_HEARTBEAT_INTERVAL_MS);
    return Math.min(interval, longest);
  }

  /// The minimum time between two target assignments of a group (KIP-1263).
  int assignmentIntervalMs(String groupId) {
    return limited(
        groupId,
        GroupKeys.CONSUMER_ASSIGNMENT_INTERVAL_MS,
        BrokerKeys.GROUP_CONSUMER_MIN_ASSIGNMENT_INTERVAL_MS,
        BrokerKeys.GROUP_CONSUMER_MAX_ASSIGNMENT_INTERVAL_MS);
  }

  /// Returns a group setting, clamped to the broker's limits.
  private int limited(
      String groupId,
      ConfigKey<Integer> setting,
      ConfigKey<Integer> lowest,
      ConfigKey<Integer> highest) {
    int value = settings.group(groupId).get(setting);
    int min = settings.broker().get(lowest);
    int max = settings.broker().get(highest);
    return Math.max(min, Math.min(max, value));
  }

  int regexRefreshIntervalMs() {
    return settings.broker().get(BrokerKeys.GROUP_CONSUMER_REGEX_REFRESH_INTERVAL_MS);
  }

  /// How many members a group may have.
  public int maxSize() {
    return settings.broker().get(BrokerKeys.GROUP_CONSUMER_MAX_SIZE);
  }

  /// Whether groups may change their protocol in this direction, `upgrade` or `downgrade`.
  public boolean allowsMigration(String direction) {
    String policy = migrationPolicy();
    return policy.equals(direction) || policy.equals("bidirectional");
  }

  boolean isMigrationDisabled() {
    return migrationPolicy().equals("disabled");
  }

  private String migrationPolicy() {
    return settings
        .broker()
        .get(BrokerKeys.GROUP_CONSUMER_MIGRATION_POLICY)
        .toLowerCase(Locale.ROOT);
  }

  Collection<String> assignorNames() {
    return assignors().stream().map(Assignor::name).toList();
  }

  String defaultAssignor() {
    return assignors().getFirst().name();
  }

  /// The assignor that most members of the group prefer, or the default.
  Assignor assignor(ConsumerGroup group) {
    String preferred = group.preferredAssignor();
    List<Assignor> assignors = assignors();
    for (Assignor assignor : assignors) {
      if (assignor.name().equals(preferred)) {
        return assignor;
      }
    }
    return assignors.getFirst();
  }

  /// The assignors that members may request; the first is the default.
  private List<Assignor> assignors() {
    List<Assignor> found =
        settings.broker().get(BrokerKeys.GROUP_CONSUMER_ASSIGNORS).stream()
            .flatMap(name -> Assignor.find(name).stream())
            .distinct()
            .toList();
    return found.isEmpty() ? Assignor.ALL : found;
  }
}
