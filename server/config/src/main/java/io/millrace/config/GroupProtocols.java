package io.millrace.config;

import io.millrace.coordinator.group.assignor.Assignor;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.ConfigKey;
import java.util.List;

/// Validates the group assignors and rebalance protocols in the broker's settings.
final class GroupProtocols {
  private static final ConfigKey<List<String>> ASSIGNORS = BrokerKeys.GROUP_CONSUMER_ASSIGNORS;
  private static final ConfigKey<List<String>> PROTOCOLS =
      BrokerKeys.GROUP_COORDINATOR_REBALANCE_PROTOCOLS;

  private GroupProtocols() {}

  /// Throws [io.millrace.metadata.config.InvalidConfigException].
  static void check(ServerProperties properties) {
    for (String name : properties.config().get(ASSIGNORS)) {
      if (Assignor.find(name).isEmpty()) {
        throw properties.invalidValue(
            ASSIGNORS,
            "names '%s', which is unknown: the assignors are uniform and range, and custom classes are not supported"
                .formatted(name));
      }
    }
    if (!properties.config().get(PROTOCOLS).contains("classic")) {
      throw properties.invalidValue(
          PROTOCOLS, "must contain classic, which cannot be switched off");
    }
  }
}
