package io.millrace.broker.config;

import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.ConfigDefinition;
import io.millrace.metadata.config.ConfigTable;
import io.millrace.metadata.config.TopicConfigs;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Names in a settings file that are no settings of a broker: of older versions of Kafka, of its
/// clients, of plug-ins and distributions. Kafka ignores them all. Here they are told apart from
/// slips of the finger, which would leave a setting at its default without a word.
final class ForeignSettings {
  private static final Pattern LISTENER = Pattern.compile("listener\\.name\\.[^.]+\\.(.+)");

  /// Real names that look like a slip: one that Bitnami's images write, and one of consumers.
  private static final List<String> NO_TYPOS = List.of("logs.dir", "fetch.min.bytes");

  /// Names that belong to something else as a whole.
  private static final List<String> PREFIXES = List.of("confluent.", "zookeeper.");

  private ForeignSettings() {}

  static boolean isForeign(String name) {
    return !BrokerConfigs.isForPlugin(name) && BrokerConfigs.find(name).isEmpty();
  }

  /// The setting that a foreign name was surely meant to be.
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

  /// The name for a list of what is ignored; with the name of the broker's setting if it is that of
  /// topics.
  static String describe(String name) {
    return TopicConfigs.table()
        .find(name)
        .map(ConfigDefinition::synonyms)
        .filter(synonyms -> !synonyms.isEmpty())
        .map(synonyms -> name + " (of a topic; for all it is " + synonyms.getFirst().name() + ")")
        .or(
            () ->
                BrokerConfigs.table()
                    .inOtherUnit(name)
                    .map(meant -> name + " (" + ConfigTable.suggestion(name, meant) + ")"))
        .orElse(name);
  }
}
