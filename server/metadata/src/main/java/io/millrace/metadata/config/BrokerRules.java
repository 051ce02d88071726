package io.millrace.metadata.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Validation that spans several broker settings. They must be valid as topic defaults, and must
/// not contradict each other. Dynamic settings must not lock out every client that could undo them.
final class BrokerRules {
  /// Two settings of which `less` must not be greater than `greater`.
  private record Order(ConfigKey<? extends Number> less, ConfigKey<? extends Number> greater) {}

  private static final Order COMPACTION_LAG =
      new Order(
          ConfigKey.number("log.cleaner.min.compaction.lag.ms"),
          ConfigKey.number("log.cleaner.max.compaction.lag.ms"));

  /// The rules for startup settings.
  private static final List<Order> ALWAYS =
      List.of(
          COMPACTION_LAG,
          new Order(
              ConfigKey.number("remote.log.manager.task.retry.backoff.ms"),
              ConfigKey.number("remote.log.manager.task.retry.backoff.max.ms")));

  /// The rules for dynamic settings.
  private static final List<Order> WHILE_RUNNING =
      List.of(
          COMPACTION_LAG,
          new Order(
              BrokerKeys.GROUP_CONSUMER_MIN_ASSIGNMENT_INTERVAL_MS,
              BrokerKeys.GROUP_CONSUMER_ASSIGNMENT_INTERVAL_MS),
          new Order(
              BrokerKeys.GROUP_CONSUMER_ASSIGNMENT_INTERVAL_MS,
              BrokerKeys.GROUP_CONSUMER_MAX_ASSIGNMENT_INTERVAL_MS),
          new Order(
              ConfigKey.number("group.share.min.assignment.interval.ms"),
              ConfigKey.number("group.share.assignment.interval.ms")),
          new Order(
              ConfigKey.number("group.share.assignment.interval.ms"),
              ConfigKey.number("group.share.max.assignment.interval.ms")),
          new Order(
              ConfigKey.number("group.streams.min.assignment.interval.ms"),
              ConfigKey.number("group.streams.assignment.interval.ms")),
          new Order(
              ConfigKey.number("group.streams.assignment.interval.ms"),
              ConfigKey.number("group.streams.max.assignment.interval.ms")));

  /// Broker-wide connection limits, which a client must not set to 0.
  private static final List<ConfigKey<Integer>> LIMITS_OF_ALL =
      List.of(BrokerKeys.MAX_CONNECTIONS, BrokerKeys.MAX_CONNECTION_CREATION_RATE);

  private BrokerRules() {}

  /// Throws [InvalidConfigException] if a broker cannot be started with the settings.
  static void check(Config config) {
    for (Map.Entry<String, String> each : config.given().entrySet()) {
      Optional<String> violation = TopicConfigs.validationError(each.getKey(), each.getValue());
      if (violation.isPresent()) {
        throw new InvalidConfigException(each.getKey() + ": " + violation.get());
      }
    }
    for (Order order : ALWAYS) {
      Optional<String> violation = contradiction(config, order);
      if (violation.isPresent()) {
        throw new InvalidConfigException(violation.get());
      }
    }
  }

  /// Returns an error message for each dynamic setting that cannot be applied on top of `below`, by
  /// name.
  static SortedMap<String, String> validationErrors(Config below, Map<String, String> settings) {
    TreeMap<String, String> violations = new TreeMap<>();
    settings.forEach(
        (name, value) ->
            violation(name, value).ifPresent(violation -> violations.put(name, violation)));
    Config merged = merge(below, settings, violations);
    for (Order order : WHILE_RUNNING) {
      contradiction(merged, order)
          .ifPresent(
              violation -> {
                for (ConfigKey<?> key : List.of(order.less(), order.greater())) {
                  if (settings.containsKey(key.name())) {
                    violations.putIfAbsent(key.name(), violation);
                  }
                }
              });
    }
    String perAddress = BrokerKeys.MAX_CONNECTIONS_PER_IP.name();
    boolean isNobodyLetIn =
        merged.get(BrokerKeys.MAX_CONNECTIONS_PER_IP) == 0
            && merged.get(BrokerKeys.MAX_CONNECTIONS_PER_IP_OVERRIDES).isBlank();
    if (isNobodyLetIn && settings.containsKey(perAddress)) {
      violations.put(
          perAddress,
          perAddress
              + " can be 0 only with max.connections.per.ip.overrides: nobody could connect");
    }
    return violations;
  }

  /// The settings in `below`, overridden by the valid ones in `settings`.
  static Config merge(Config below, Map<String, String> settings, Map<String, String> violations) {
    TreeMap<String, String> merged = new TreeMap<>(below.given());
    settings.forEach(
        (name, value) -> {
          // Settings with a listener prefix are not in the table.
          if (!violations.containsKey(name) && below.table().find(name).isPresent()) {
            merged.put(name, value);
          }
        });
    return Config.of(below.table(), merged);
  }

  private static Optional<String> violation(String name, String value) {
    Optional<ConfigDefinition> key = BrokerConfigs.find(name);
    if (key.isEmpty()) {
      return Optional.of(String.valueOf(BrokerConfigs.table().unknown(name).getMessage()));
    }
    if (BrokerConfigs.updateMode(name) == UpdateMode.READ_ONLY || key.get().isLocalOnly(value)) {
      return Optional.of(name + " is taken from server.properties only");
    }
    if (StoreKeys.isSet(name, value) && SettingName.of(name).listener().isEmpty()) {
      return Optional.of(
          name + " can change for one listener only: write listener.name.<listener>." + name);
    }
    Optional<String> violation = key.get().validationError(value);
    if (violation.isPresent()) {
      String shown = key.get().isSensitive() ? "its value" : "'" + value + "'";
      return Optional.of(name + ": " + shown + " " + violation.get());
    }
    boolean isLimitOfAll =
        LIMITS_OF_ALL.stream().anyMatch(limit -> limit.name().equals(key.get().name()));
    if (isLimitOfAll && (Integer) key.get().parse(value) < 1) {
      return Optional.of(name + ": '" + value + "' must be at least 1: nobody could connect");
    }
    return Protection.validationError(name, value)
        .or(() -> TopicConfigs.validationError(name, value).map(text -> name + ": " + text));
  }

  private static Optional<String> contradiction(Config config, Order order) {
    long less = config.get(order.less()).longValue();
    long greater = config.get(order.greater()).longValue();
    return less <= greater
        ? Optional.empty()
        : Optional.of(
            "%s (%d) must not be greater than %s (%d)"
                .formatted(order.less(), less, order.greater(), greater));
  }
}
