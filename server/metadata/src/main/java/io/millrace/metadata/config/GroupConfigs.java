package io.millrace.metadata.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The settings of a consumer, share or streams group. Where a group has no value, a broker setting
/// with another name provides the default. Broker settings also limit a group's values:
/// `group.consumer.max.session.timeout.ms` is the maximum of `consumer.session.timeout.ms`.
public final class GroupConfigs {
  private static final ConfigTable TABLE = OtherConfigs.group();

  /// The heartbeat interval and the session timeout of a group protocol.
  private record Liveness(ConfigKey<Integer> interval, ConfigKey<Integer> session) {}

  private static final List<Liveness> LIVENESS =
      List.of(
          new Liveness(
              GroupKeys.CONSUMER_HEARTBEAT_INTERVAL_MS, GroupKeys.CONSUMER_SESSION_TIMEOUT_MS),
          new Liveness(GroupKeys.SHARE_HEARTBEAT_INTERVAL_MS, GroupKeys.SHARE_SESSION_TIMEOUT_MS),
          new Liveness(
              ConfigKey.integer("streams.heartbeat.interval.ms"),
              ConfigKey.integer("streams.session.timeout.ms")));

  private GroupConfigs() {}

  public static ConfigTable table() {
    return TABLE;
  }

  /// Validates the settings of a group, individually and together, against the broker settings
  /// `broker`. Throws [InvalidConfigException].
  public static void check(Map<String, String> settings, Config broker) {
    Config.of(TABLE, settings);
    validationErrors(settings, broker)
        .values()
        .forEach(
            violation -> {
              throw new InvalidConfigException(violation);
            });
    Config config = effective(broker, settings);
    String deadLetters = config.get(GroupKeys.ERRORS_DEADLETTERQUEUE_TOPIC_NAME);
    if (deadLetters.startsWith("__")) {
      throw new InvalidConfigException(
          "%s: '%s' must not start with '__', which is reserved for internal topics"
              .formatted(GroupKeys.ERRORS_DEADLETTERQUEUE_TOPIC_NAME, deadLetters));
    }
    for (Liveness each : LIVENESS) {
      String interval = each.interval().name();
      String session = each.session().name();
      boolean isConcerned = settings.containsKey(interval) || settings.containsKey(session);
      if (isConcerned && config.get(each.session()) <= config.get(each.interval())) {
        throw new InvalidConfigException(
            "%s (%d) must be greater than %s (%d)"
                .formatted(
                    session, config.get(each.session()), interval, config.get(each.interval())));
      }
    }
  }

  /// Returns an error message for each group setting that is invalid on its own, by name.
  public static SortedMap<String, String> validationErrors(
      Map<String, String> settings, Config broker) {
    TreeMap<String, String> violations = new TreeMap<>();
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      String name = setting.getKey();
      String value = setting.getValue();
      Optional<ConfigDefinition> key = TABLE.find(name);
      if (key.isEmpty()) {
        violations.put(name, String.valueOf(TABLE.unknown(name).getMessage()));
      } else {
        key.get()
            .validationError(value)
            .or(() -> beyondLimits(key.get(), value, broker))
            .or(() -> unknownAssignor(name, value))
            .ifPresent(why -> violations.put(name, name + ": '" + value + "' " + why));
      }
    }
    return violations;
  }

  private static Optional<String> unknownAssignor(String name, String value) {
    return name.equals("streams.assignor.name") && !value.strip().equals("sticky")
        ? Optional.of("is not an assignor: there is only sticky")
        : Optional.empty();
  }

  private static Optional<String> beyondLimits(
      ConfigDefinition definition, String value, Config broker) {
    Optional<String> lowest = definition.related().lowest();
    if (lowest.isPresent() && number(definition, value) < broker.number(lowest.get())) {
      return Optional.of(
          "must be at least %d (%s)".formatted(broker.number(lowest.get()), lowest.get()));
    }
    Optional<String> highest = definition.related().highest();
    if (highest.isPresent() && number(definition, value) > broker.number(highest.get())) {
      return Optional.of(
          "must be at most %d (%s)".formatted(broker.number(highest.get()), highest.get()));
    }
    return Optional.empty();
  }

  private static long number(ConfigDefinition definition, String value) {
    return ((Number) definition.parse(value)).longValue();
  }

  /// The effective settings of a group, skipping invalid ones: another version may have accepted
  /// them, or the broker's limits were wider.
  public static Config effective(Config broker, Map<String, String> settings) {
    TreeMap<String, String> merged = new TreeMap<>();
    for (ConfigDefinition key : TABLE.keys()) {
      for (ConfigDefinition.Synonym synonym : key.synonyms()) {
        Optional<String> value = broker.findText(synonym.name());
        if (value.isPresent()) {
          merged.put(key.name(), value.get());
        }
      }
    }
    TreeMap<String, String> usable = new TreeMap<>(settings);
    usable.keySet().removeAll(validationErrors(settings, broker).keySet());
    merged.putAll(usable);
    return Config.ofValid(TABLE, merged);
  }
}
