package io.millrace.config;

import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.ConfigDefinition;
import io.millrace.metadata.config.ConfigTable;
import io.millrace.metadata.config.TopicConfigs;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Names in a settings file that are not broker settings: those of older Kafka versions, clients,
/// plug-ins and distributions. Kafka ignores them all. Millrace distinguishes them from typos,
/// which would silently leave a setting at its default.
final class ForeignSettings {
  private static final Pattern LISTENER = Pattern.compile("listener\\.name\\.[^.]+\\.(.+)");

  /// Real names that look like typos: one that Bitnami's images write, and a consumer setting.
  private static final List<String> NO_TYPOS = List.of("logs.dir", "fetch.min.bytes");

  /// Prefixes that belong entirely to other software.
  private static final List<String> PREFIXES = List.of("confluent.", "zookeeper.");

  private ForeignSettings() {}

  static boolean isForeign(String name) {
    return !BrokerConfigs.isForPlugin(name) && BrokerConfigs.find(name).isEmpty();
  }

  /// Returns the setting that an unknown name is clearly a typo of.
  static Optional<String> meant(String name) {
    if (NO_TYPOS.contains(name) || PREFIXES.stream().anyMatch(name::startsWith)) {
      return Optional.empty();
    }
    Matcher ofListener = LISTENER.matcher(name);
    ConfigTable table = BrokerConfigs.table();
    return ofListener.matches()
        ? table
            .typo(ofListener.group(1))
            .map(meant -> name.substring(0, ofListener.start(1)) + meant)
        : table.typo(name);
  }

  /// Formats a name for the list of ignored settings. For a topic setting, adds its broker
  /// equivalent.
  static String describe(String name) {
    return TopicConfigs.table()
        .find(name)
        .map(ConfigDefinition::synonyms)
        .filter(synonyms -> !synonyms.isEmpty())
        .map(
            synonyms ->
                name
                    + " (a topic setting; the broker setting is "
                    + synonyms.getFirst().name()
                    + ")")
        .or(
            () ->
                BrokerConfigs.table()
                    .inOtherUnit(name)
                    .map(meant -> name + " (" + ConfigTable.suggestion(name, meant) + ")"))
        .orElse(name);
  }
}
