package io.millrace.metadata.config;

import io.millrace.metadata.config.ConfigDefinition.Synonym;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The settings of a broker: every name that Kafka 4.4 knows, and our own.
///
/// A few defaults differ from Kafka's, so that a broker starts without any settings and can only be
/// reached from its own machine: `node.id`, `process.roles`, `controller.listener.names`,
/// `listeners` and `log.dir`.
///
/// Names with a prefix are not in the table. `listener.name.<listener>.<setting>` sets a setting
/// for one listener only; a SASL mechanism may come before `<setting>`. Names that begin with
/// `rsm.config.`, `rlmm.config.` or `config.providers.` belong to plug-ins, and are accepted
/// without a check.
public final class BrokerConfigs {
  private static final ConfigTable TABLE = Tables.BROKER;
  private static final Pattern LISTENER_PREFIX = Pattern.compile("listener\\.name\\.[^.]+\\.(.+)");
  private static final List<String> PLUGIN_PREFIXES =
      List.of("rsm.config.", "rlmm.config.", "config.providers.");
  private static final List<String> PER_LISTENER_ONLY =
      List.of("sasl.server.callback.handler.class", "sasl.login.callback.handler.class");

  private static final List<String> LIMITS_OF_LISTENERS =
      List.of(BrokerKeys.MAX_CONNECTIONS.name(), BrokerKeys.MAX_CONNECTION_CREATION_RATE.name());

  private BrokerConfigs() {}

  public static ConfigTable table() {
    return TABLE;
  }

  /// Reads a broker's startup settings. Throws [InvalidConfigException] for the first one that is
  /// unknown, not allowed here, or has an invalid value.
  public static Config read(Map<String, String> settings) {
    TreeMap<String, String> own = new TreeMap<>();
    for (Map.Entry<String, String> entry : new TreeMap<>(settings).entrySet()) {
      String name = entry.getKey();
      if (isForPlugin(name)) {
        continue;
      }
      Optional<ConfigDefinition> key = find(name);
      if (key.isEmpty()) {
        throw TABLE.unknown(name);
      }
      if (key.get().isDynamicOnly()) {
        throw new InvalidConfigException(
            name + " can only be set while the broker runs, with AlterConfigs");
      }
      key.get().parse(entry.getValue());
      if (key.get().name().equals(name)) {
        own.put(name, entry.getValue());
      }
    }
    Config config = Config.of(TABLE, own);
    BrokerRules.check(config);
    return config;
  }

  /// The definition that a name refers to, either directly or after the prefix of a listener (and a
  /// SASL mechanism).
  public static Optional<ConfigDefinition> find(String name) {
    return SettingName.of(name).definition();
  }

  /// Whether a setting does anything under this name. Most have no effect with a prefix.
  public static boolean hasEffect(String name) {
    SettingName split = SettingName.of(name);
    if (split.listener().isEmpty()) {
      return find(name).filter(ConfigDefinition::hasEffect).isPresent();
    }
    return SecurityScope.of(split.setting())
        .map(scope -> scope.validationError(split).isEmpty())
        .orElse(split.mechanism().isEmpty() && LIMITS_OF_LISTENERS.contains(split.setting()));
  }

  /// Whether the value of a setting must not appear in messages, because it is a secret or the
  /// setting is unknown, as those of plug-ins are.
  public static boolean mayBeSecret(String name) {
    return find(name).map(ConfigDefinition::isSensitive).orElse(true);
  }

  /// The update mode of a setting, which must exist. A setting with a listener prefix is per
  /// broker.
  public static UpdateMode updateMode(String name) {
    UpdateMode mode = find(name).map(ConfigDefinition::updateMode).orElse(UpdateMode.READ_ONLY);
    boolean isPrefixed = LISTENER_PREFIX.matcher(name).matches();
    return isPrefixed && mode == UpdateMode.CLUSTER_WIDE ? UpdateMode.PER_BROKER : mode;
  }

  /// Whether the setting belongs to a plug-in, whose settings are unknown here.
  public static boolean isForPlugin(String name) {
    for (String prefix : PLUGIN_PREFIXES) {
      if (name.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  /// The names under which a value may be set, in order of precedence: `log.retention.ms`, then
  /// `log.retention.minutes`, then `log.retention.hours`.
  public static List<String> synonyms(String name) {
    Matcher prefixed = LISTENER_PREFIX.matcher(name);
    if (prefixed.matches()) {
      return PER_LISTENER_ONLY.stream().anyMatch(name::endsWith)
          ? List.of(name)
          : List.of(name, prefixed.group(1));
    }
    List<Synonym> synonyms = TABLE.find(name).map(ConfigDefinition::synonyms).orElse(List.of());
    return synonyms.isEmpty() ? List.of(name) : synonyms.stream().map(Synonym::name).toList();
  }

  /// The effective settings of a broker. Per-broker dynamic settings override cluster-wide ones,
  /// which override the startup settings. Invalid dynamic settings are skipped: another version may
  /// have accepted them, or checked less.
  public static Config effective(
      Config started, Map<String, String> forAllBrokers, Map<String, String> forThisBroker) {
    return over(over(started, forAllBrokers), forThisBroker);
  }

  private static Config over(Config below, Map<String, String> settings) {
    return settings.isEmpty()
        ? below
        : BrokerRules.merge(below, settings, validationErrors(below, settings));
  }

  /// Returns an error message for each dynamic setting that cannot be applied on top of `below`, by
  /// name.
  public static SortedMap<String, String> validationErrors(
      Config below, Map<String, String> settings) {
    return BrokerRules.validationErrors(below, settings);
  }
}
