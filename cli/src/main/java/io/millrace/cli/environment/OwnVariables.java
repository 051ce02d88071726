package io.millrace.cli.environment;

import io.millrace.config.ServerProperties;
import io.millrace.metadata.config.BrokerConfigs;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes settings from `MILLRACE_*` variables.
public final class OwnVariables {
  private static final Logger LOG = LoggerFactory.getLogger(OwnVariables.class);
  private static final String PREFIX = "MILLRACE_";

  /// Those of the launcher and the commands.
  private static final List<String> OTHERS =
      List.of(
          "AOT_LOG",
          "BOOTSTRAP",
          "CONFIG",
          "DATA",
          "HEAP",
          "HOME",
          "IMAGE",
          "INSTALLED",
          "JAVA_OPTS",
          "LOG_LEVEL",
          "REGISTRY",
          "SCRIPT",
          "VERSION");

  private OwnVariables() {}

  /// Sets the settings that variables name. Other variables with the prefix may be the user's own,
  /// such as those of `${env:...}` placeholders, so they get a warning at most.
  public static void apply(Map<String, String> environment, ServerProperties.Builder settings) {
    NavigableMap<String, String> variables = VariableNames.withPrefix(PREFIX, environment);
    variables.keySet().removeIf(name -> OTHERS.contains(name) || settings.mentions(PREFIX + name));
    List<String> unknown =
        variables.keySet().stream().filter(name -> !isSetting(VariableNames.plain(name))).toList();
    if (!unknown.isEmpty()) {
      LOG.warn("These variables name no setting, and are ignored: {}", names(PREFIX, unknown));
      unknown.forEach(variables::remove);
    }
    VariableNames.putAll(PREFIX, variables, settings);
  }

  /// A misspelt setting is passed on, so that it is refused.
  private static boolean isSetting(String name) {
    return BrokerConfigs.find(name).isPresent()
        || BrokerConfigs.isForPlugin(name)
        || name.startsWith("listener.name.")
        || BrokerConfigs.table().typo(name).isPresent();
  }

  /// Warns of variables that would configure Kafka's images, and have no effect outside ours.
  public static void warnOfKafkaVariables(
      Map<String, String> environment, ServerProperties.Builder settings) {
    List<String> unused =
        VariableNames.withPrefix("KAFKA_", environment).keySet().stream()
            .filter(name -> !name.equals("HOME") && !settings.mentions("KAFKA_" + name))
            .toList();
    if (!unused.isEmpty()) {
      LOG.warn(
          "These variables have no effect outside the container image: {}. For a setting, write MILLRACE_ in place of KAFKA_",
          names("KAFKA_", unused));
    }
  }

  static String names(String prefix, Collection<String> names) {
    return names.stream().map(name -> prefix + name).collect(Collectors.joining(", "));
  }
}
