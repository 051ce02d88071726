package io.millrace.cli.environment;

import io.millrace.config.ServerProperties;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Reads the listeners from settings that are not validated yet. What is malformed is left out
/// here, and reported by the validation.
final class ListenerProtocols {
  private ListenerProtocols() {}

  /// The security protocol of each listener that the node has or connects to, by name.
  static NavigableMap<String, String> of(ServerProperties.Builder settings) {
    TreeMap<String, String> protocols = new TreeMap<>();
    for (String setting :
        List.of("listeners", "advertised.listeners", "controller.listener.names")) {
      for (String each : list(settings, setting)) {
        String name = each.split(":", 2)[0].toUpperCase(Locale.ROOT);
        protocols.put(name, name.matches("SSL|SASL_SSL|SASL_PLAINTEXT") ? name : "PLAINTEXT");
      }
    }
    for (String each : list(settings, "listener.security.protocol.map")) {
      String[] pair = each.toUpperCase(Locale.ROOT).split(":", 2);
      if (pair.length == 2) {
        protocols.replace(pair[0].strip(), pair[1].strip());
      }
    }
    return protocols;
  }

  static List<String> list(ServerProperties.Builder settings, String name) {
    return Stream.of(settings.value(name).orElse("").split(",", -1))
        .map(String::strip)
        .filter(each -> !each.isEmpty())
        .toList();
  }
}
