package io.millrace.metadata.controller.config;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.SharedSettings;
import io.millrace.metadata.StoredSettings;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigDefinition;
import io.millrace.metadata.config.ConfigTable;
import io.millrace.metadata.config.GroupConfigs;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.metadata.config.OtherConfigs;
import io.millrace.metadata.config.SettingName;
import io.millrace.metadata.config.StoreKeys;
import io.millrace.metadata.config.TopicConfigs;
import io.millrace.metadata.config.UpdateMode;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Validates the settings that clients set on resources. Only known settings are allowed, and none
/// that would make a broker load a class, open a file or run a program of the client's choice. Such
/// settings must be in `server.properties`. The exception is the [StoreKeys] of a listener, which
/// the broker itself has already checked.
final class ConfigRules {
  /// The ids of SSL and SASL_SSL.
  private static final List<Short> TLS_PROTOCOLS = List.of((short) 1, (short) 3);

  private final Config started;
  private final Config brokers;
  private final ClusterImage image;

  ConfigRules(Situation situation) {
    this.started = situation.started();
    this.brokers = situation.brokerSettings();
    this.image = situation.image();
  }

  /// Succeeds if the resource exists, or need not exist to have settings.
  Outcome checkResource(ConfigResource resource) {
    return switch (resource.type()) {
      case TOPIC ->
          image.topic(resource.name()).isPresent()
              ? Outcome.DONE
              : Outcome.unknownTopic(resource.name());
      case BROKER -> checkBroker(resource.name());
      case GROUP, CLIENT_METRICS ->
          resource.name().isEmpty()
              ? invalidRequest("The name of the resource must not be empty")
              : Outcome.DONE;
      case BROKER_LOGGER ->
          invalidRequest("Log levels belong to one broker and are not kept by the cluster");
    };
  }

  private Outcome checkBroker(String name) {
    if (name.isEmpty()) {
      return Outcome.DONE;
    }
    try {
      int id = Integer.parseInt(name);
      return image.broker(id).isPresent() || image.controllers().containsKey(id)
          ? Outcome.DONE
          : Outcome.failed(
              ErrorCode.BROKER_ID_NOT_REGISTERED,
              "There is no broker or controller with id " + name);
    } catch (NumberFormatException e) {
      return invalidRequest("'" + name + "' is not a broker id");
    }
  }

  /// Succeeds if the settings of a resource may change from `before` to `after`.
  Outcome checkSettings(
      ConfigResource resource, SortedMap<String, String> before, SortedMap<String, String> after) {
    try {
      // Invalid stored settings must not block changes to other settings.
      SortedMap<String, String> relevant = new TreeMap<>(after);
      StoredSettings.validationErrors(started, image, resource)
          .keySet()
          .forEach(name -> relevant.remove(name, before.get(name)));
      switch (resource.type()) {
        case TOPIC -> {
          TopicConfigs.check(relevant, brokers);
          RegistryRules.check(image, resource.name(), before, after);
          TableRules.check(image, brokers, resource.name(), before, relevant);
          TieringRules.check(
              image,
              resource.name(),
              TopicConfigs.effective(brokers, before),
              TopicConfigs.effective(brokers, relevant));
        }
        case GROUP -> GroupConfigs.check(relevant, brokers);
        case CLIENT_METRICS -> Config.of(table(resource), relevant);
        case BROKER, BROKER_LOGGER -> {
          return checkBrokerSettings(resource, before, after);
        }
      }
      return Outcome.DONE;
    } catch (InvalidConfigException e) {
      return invalidConfig(String.valueOf(e.getMessage()));
    }
  }

  /// Checks only the changed settings, because previously accepted ones may stay.
  private Outcome checkBrokerSettings(
      ConfigResource resource, SortedMap<String, String> before, SortedMap<String, String> after) {
    for (String name : before.keySet()) {
      if (!after.containsKey(name) && isFixed(image, resource, name)) {
        return invalidConfig(
            name + " has to be the same on all brokers: it can be changed, but not deleted");
      }
    }
    for (Map.Entry<String, String> entry : after.entrySet()) {
      if (!entry.getValue().equals(before.get(entry.getKey()))) {
        Outcome outcome = checkBrokerSetting(resource, entry.getKey(), entry.getValue());
        if (!outcome.isDone()) {
          return outcome;
        }
      }
    }
    Config below = resource.equals(ConfigResource.ALL_BROKERS) ? started : brokers;
    for (Map.Entry<String, String> each : BrokerConfigs.validationErrors(below, after).entrySet()) {
      if (!after.getOrDefault(each.getKey(), "").equals(before.get(each.getKey()))) {
        return invalidConfig(each.getValue());
      }
    }
    TieringRules.checkDefaults(image, effective(resource, before), effective(resource, after));
    return Outcome.DONE;
  }

  /// The settings of a broker, or of all, if the resource had these.
  private Config effective(ConfigResource resource, SortedMap<String, String> settings) {
    return resource.equals(ConfigResource.ALL_BROKERS)
        ? BrokerConfigs.effective(started, settings, new TreeMap<>())
        : BrokerConfigs.effective(started, image.config(ConfigResource.ALL_BROKERS), settings);
  }

  private Outcome checkBrokerSetting(ConfigResource resource, String name, String value) {
    boolean isForAll = resource.equals(ConfigResource.ALL_BROKERS);
    Optional<ConfigDefinition> key = BrokerConfigs.find(name);
    if (key.isEmpty()) {
      return unknown(resource, name);
    }
    UpdateMode mode = BrokerConfigs.updateMode(name);
    if (mode == UpdateMode.READ_ONLY) {
      return invalidRequest(
          name + " cannot change while the broker runs: set it in server.properties");
    }
    if (SharedSettings.contains(name) && !isForAll) {
      return invalidConfig(
          name + " has to be the same on all brokers: set it for all, or for a topic");
    }
    if (name.startsWith("balancer.") && !isForAll) {
      return invalidConfig(
          name + " is read by whichever node is the controller: set it for all brokers");
    }
    if (mode == UpdateMode.PER_BROKER && isForAll) {
      return invalidRequest(name + " can only be set for one broker, not for all");
    }
    if (key.get().isLocalOnly(value)) {
      return invalidConfig(
          name + " is taken from server.properties only: set it there, and restart the broker");
    }
    Optional<String> listener = SettingName.of(name).listener();
    if (StoreKeys.isSet(name, value)
        && listener.isPresent()
        && !mayHaveTls(resource, listener.get())) {
      return invalidConfig(
          "%s: %s has no listener %s with TLS".formatted(name, resource, listener.get()));
    }
    key.get().parse(value);
    if (name.equals(BrokerKeys.LOG_RETENTION_MS.name()) && Long.parseLong(value.strip()) == 0) {
      return invalidConfig(
          "log.retention.ms: '0' would delete every record at once: set retention.ms for a topic");
    }
    return Outcome.DONE;
  }

  /// A broker registers neither its HTTPS listener nor the listener through which it reaches the
  /// controllers.
  private boolean mayHaveTls(ConfigResource node, String listener) {
    return listener.equals("HTTPS")
        || started.get(BrokerKeys.CONTROLLER_LISTENER_NAMES).stream()
            .anyMatch(listener::equalsIgnoreCase)
        || image.broker(Integer.parseInt(node.name())).stream()
            .flatMap(broker -> broker.endpoints().stream())
            .filter(endpoint -> TLS_PROTOCOLS.contains(endpoint.securityProtocol()))
            .anyMatch(endpoint -> endpoint.listener().equalsIgnoreCase(listener));
  }

  /// Whether a setting may be changed but not removed.
  static boolean isFixed(ClusterImage image, ConfigResource resource, String name) {
    return SharedSettings.contains(name)
        && resource.equals(ConfigResource.ALL_BROKERS)
        && image.brokers().size() > 1;
  }

  static Optional<ConfigDefinition> find(ConfigResource resource, String name) {
    return resource.type() == ConfigResource.Type.BROKER
        ? BrokerConfigs.find(name)
        : table(resource).find(name);
  }

  private static ConfigTable table(ConfigResource resource) {
    return switch (resource.type()) {
      case TOPIC -> TopicConfigs.table();
      case BROKER, BROKER_LOGGER -> BrokerConfigs.table();
      case GROUP -> OtherConfigs.group();
      case CLIENT_METRICS -> OtherConfigs.clientMetrics();
    };
  }

  static Outcome unknown(ConfigResource resource, String name) {
    return invalidConfig(String.valueOf(table(resource).unknown(name).getMessage()));
  }

  private static Outcome invalidRequest(String message) {
    return Outcome.failed(ErrorCode.INVALID_REQUEST, message);
  }

  private static Outcome invalidConfig(String message) {
    return Outcome.failed(ErrorCode.INVALID_CONFIG, message);
  }
}
