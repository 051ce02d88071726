package io.millrace.metadata;

import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigTable;
import io.millrace.metadata.config.GroupConfigs;
import io.millrace.metadata.config.OtherConfigs;
import io.millrace.metadata.config.TopicConfigs;
import java.util.SortedMap;
import java.util.TreeMap;

/// Finds stored settings that are not valid. A change is checked before it is stored, but an older
/// version may have checked less, and the brokers' limits for group settings may have been
/// tightened since. Readers of settings skip the invalid ones.
public final class StoredSettings {
  private StoredSettings() {}

  /// Returns an error message for each setting of a resource that a node with the startup settings
  /// `started` ignores, by name.
  public static SortedMap<String, String> validationErrors(
      Config started, ClusterImage image, ConfigResource resource) {
    SortedMap<String, String> settings = image.config(resource);
    return switch (resource.type()) {
      case TOPIC -> validationErrors(TopicConfigs.table(), settings);
      case CLIENT_METRICS -> validationErrors(OtherConfigs.clientMetrics(), settings);
      case GROUP ->
          GroupConfigs.validationErrors(settings, SharedSettings.ofAllBrokers(started, image));
      case BROKER ->
          BrokerConfigs.validationErrors(
              resource.equals(ConfigResource.ALL_BROKERS)
                  ? started
                  : SharedSettings.ofAllBrokers(started, image),
              settings);
      case BROKER_LOGGER -> new TreeMap<>();
    };
  }

  /// Whether the value of a setting must not be printed, because it is a secret or the setting is
  /// unknown.
  public static boolean mayBeSecret(ConfigResource.Type type, String name) {
    return switch (type) {
      case BROKER, BROKER_LOGGER -> BrokerConfigs.mayBeSecret(name);
      case TOPIC -> TopicConfigs.table().find(name).isEmpty();
      case GROUP -> OtherConfigs.group().find(name).isEmpty();
      case CLIENT_METRICS -> OtherConfigs.clientMetrics().find(name).isEmpty();
    };
  }

  private static SortedMap<String, String> validationErrors(
      ConfigTable table, SortedMap<String, String> settings) {
    TreeMap<String, String> violations = new TreeMap<>();
    settings.forEach(
        (name, value) ->
            table.validationError(name, value).ifPresent(why -> violations.put(name, why)));
    return violations;
  }
}
