package io.millrace.metadata.config;

import io.millrace.metadata.config.ConfigDefinition.Synonym;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The settings of a topic: every name that Kafka 4.4 knows, and our own, such as `durability`.
/// Where a topic has no value, a broker setting with another name provides the default:
/// `log.segment.bytes` for `segment.bytes`. Where the broker has no value either, the default in
/// the table applies.
public final class TopicConfigs {
  private static final ConfigTable TABLE = Tables.TOPIC;

  private TopicConfigs() {}

  public static ConfigTable table() {
    return TABLE;
  }

  /// Validates the settings of a topic, individually and together, against the broker settings
  /// `broker`. Throws [InvalidConfigException].
  public static void check(Map<String, String> settings, Config broker) {
    Config.of(TABLE, settings);
    Config config = Config.of(TABLE, merged(broker, settings));
    if (config.get(TopicKeys.MIN_COMPACTION_LAG_MS) > config.get(TopicKeys.MAX_COMPACTION_LAG_MS)) {
      throw new InvalidConfigException(
          "min.compaction.lag.ms (%d) must not be greater than max.compaction.lag.ms (%d)"
              .formatted(
                  config.get(TopicKeys.MIN_COMPACTION_LAG_MS),
                  config.get(TopicKeys.MAX_COMPACTION_LAG_MS)));
    }
    if (config.get(TopicKeys.SCHEMA_REGISTRY_ENABLE)
        && !config.get(TopicKeys.CLEANUP_POLICY).equals(List.of("compact"))) {
      throw new InvalidConfigException(
          "schema.registry.enable needs cleanup.policy=compact, or retention would delete schemas");
    }
    if (config.get(TopicKeys.REMOTE_STORAGE_ENABLE)) {
      checkRemote(config, broker);
    } else if (config.get(TopicKeys.REMOTE_LOG_COPY_DISABLE)) {
      throw new InvalidConfigException(
          "remote.log.copy.disable needs remote.storage.enable to be true");
    }
  }

  private static void checkRemote(Config config, Config broker) {
    if (!broker.get(BrokerKeys.REMOTE_LOG_STORAGE_SYSTEM_ENABLE)
        && !broker.isGiven(BrokerKeys.REMOTE_STORAGE_URL)) {
      throw new InvalidConfigException(
          "remote.storage.enable cannot be true: this cluster has no remote storage. Set remote.storage.url on all nodes");
    }
    if (!config.get(TopicKeys.CLEANUP_POLICY).equals(List.of("delete"))) {
      throw new InvalidConfigException(
          "remote.storage.enable needs cleanup.policy to be delete, but it is '"
              + String.join(",", config.get(TopicKeys.CLEANUP_POLICY))
              + "'");
    }
    checkLocal(config, TopicKeys.RETENTION_MS, TopicKeys.LOCAL_RETENTION_MS);
    checkLocal(config, TopicKeys.RETENTION_BYTES, TopicKeys.LOCAL_RETENTION_BYTES);
    checkCopy(
        config, TopicKeys.RETENTION_MS, TopicKeys.LOCAL_RETENTION_MS, TopicKeys.REMOTE_COPY_LAG_MS);
    checkCopy(
        config,
        TopicKeys.RETENTION_BYTES,
        TopicKeys.LOCAL_RETENTION_BYTES,
        TopicKeys.REMOTE_COPY_LAG_BYTES);
  }

  /// Records cannot leave a disk before they are uploaded.
  private static void checkCopy(
      Config config, ConfigKey<Long> ofAll, ConfigKey<Long> ofLocal, ConfigKey<Long> lag) {
    long all = config.get(ofAll);
    long local = config.get(ofLocal) == -2 ? all : config.get(ofLocal);
    if (config.get(TopicKeys.REMOTE_LOG_COPY_DISABLE) && local != all) {
      throw new InvalidConfigException(
          "with remote.log.copy.disable=true all new records stay on local disks: set %s to -2, not %d"
              .formatted(ofLocal.name(), local));
    }
    if (local >= 0 && config.get(lag) > local) {
      throw new InvalidConfigException(
          "%s is %d, but must not exceed the local retention of %d (%s)"
              .formatted(lag.name(), config.get(lag), local, ofLocal.name()));
    }
  }

  private static void checkLocal(Config config, ConfigKey<Long> ofAll, ConfigKey<Long> ofLocal) {
    long all = config.get(ofAll);
    long local = config.get(ofLocal);
    if (local != -2 && all != -1 && (local == -1 || local > all)) {
      throw new InvalidConfigException(
          "%s (%d) must not be greater than %s (%d)".formatted(ofLocal, local, ofAll, all));
    }
  }

  /// The effective settings of a topic on a broker, skipping invalid ones: another version may have
  /// accepted them. A tiered topic is never compacted, and the registry's always, whatever the
  /// default is.
  public static Config effective(Config broker, Map<String, String> settings) {
    Map<String, String> merged = merged(broker, settings);
    // No rule can refuse a default in server.properties, or one that changed while the topic was
    // deleted.
    if (isTrue(merged, TopicKeys.SCHEMA_REGISTRY_ENABLE)) {
      merged.put(TopicKeys.CLEANUP_POLICY.name(), "compact");
    } else if (isTrue(merged, TopicKeys.REMOTE_STORAGE_ENABLE)) {
      merged.computeIfPresent(
          TopicKeys.CLEANUP_POLICY.name(),
          (_, policy) -> policy.contains("compact") ? "delete" : policy);
    }
    return Config.of(TABLE, merged);
  }

  private static boolean isTrue(Map<String, String> settings, ConfigKey<Boolean> key) {
    return Boolean.parseBoolean(settings.getOrDefault(key.name(), "").strip());
  }

  private static Map<String, String> merged(Config broker, Map<String, String> settings) {
    TreeMap<String, String> merged = new TreeMap<>(brokerDefaults(broker));
    merged.putAll(Config.ofValid(TABLE, settings).given());
    return merged;
  }

  /// The topic defaults that come from a broker's settings, skipping values that are invalid for
  /// topics. A broker setting has a wider range, and may have been set before the two were
  /// cross-checked.
  private static Map<String, String> brokerDefaults(Config broker) {
    TreeMap<String, String> defaults = new TreeMap<>();
    for (ConfigDefinition key : TABLE.keys()) {
      Optional<String> text = brokerDefault(key, broker);
      if (text.isPresent() && key.allows(text.get())) {
        defaults.put(key.name(), text.get());
      }
    }
    return defaults;
  }

  private static Optional<String> brokerDefault(ConfigDefinition key, Config broker) {
    for (Synonym synonym : key.synonyms()) {
      if (broker.isGiven(synonym.name())) {
        return broker.findText(synonym.name()).map(text -> asDefault(key, synonym, text));
      }
    }
    return Optional.empty();
  }

  /// Returns why a value of a broker setting is not valid as the default of its topic setting.
  /// Empty if it is valid, or if there is no such topic setting.
  static Optional<String> validationError(String brokerSetting, String value) {
    for (ConfigDefinition key : TABLE.keys()) {
      for (Synonym synonym : key.synonyms()) {
        if (synonym.name().equals(brokerSetting)) {
          Optional<String> violation = key.validationError(asDefault(key, synonym, value));
          if (violation.isPresent()) {
            return Optional.of("'%s' %s".formatted(value.strip(), violation.get()));
          }
        }
      }
    }
    return Optional.empty();
  }

  /// Converts the value of a broker setting into the unit of its topic setting. For a time, Kafka
  /// reads any negative number as "never" on a broker, but only one specific number on a topic.
  private static String asDefault(ConfigDefinition key, Synonym synonym, String text) {
    boolean isFlush = key.name().equals(TopicKeys.FLUSH_MS.name());
    boolean isTime = isFlush || key.name().equals(TopicKeys.RETENTION_MS.name());
    if (synonym.factor() == 1 && !isTime) {
      return text;
    }
    long number = Long.parseLong(text.strip());
    if (number < 0 && isTime) {
      return isFlush ? Long.toString(Long.MAX_VALUE) : "-1";
    }
    return Long.toString(Math.multiplyExact(number, synonym.factor()));
  }
}
