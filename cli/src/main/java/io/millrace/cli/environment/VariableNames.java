package io.millrace.cli.environment;

import io.millrace.config.ServerProperties;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Turns variables into settings by the rule of Kafka's images: lower case, `_` is `.`, `__` is
/// `_`, and `___` is `-`.
final class VariableNames {
  private static final String OF_LISTENER = "listener.name.";

  /// What Kubernetes injects for a service that is named like the prefix.
  private static final Pattern SERVICE_LINK =
      Pattern.compile("(.+_)?(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT_[0-9]+_(TCP|UDP)(_.+)?)");

  private VariableNames() {}

  /// Sets a setting for each variable, given by its name without `prefix`.
  static void putAll(
      String prefix, NavigableMap<String, String> variables, ServerProperties.Builder settings) {
    // The names of the listeners are needed to read the others.
    variables.forEach(
        (name, value) -> {
          if (!plain(name).startsWith(OF_LISTENER)) {
            settings.put(plain(name), value, prefix + name);
          }
        });
    SortedSet<String> listeners = ListenerProtocols.of(settings).navigableKeySet();
    variables.forEach(
        (name, value) -> {
          if (plain(name).startsWith(OF_LISTENER)) {
            settings.put(ofListener(plain(name), listeners), value, prefix + name);
          }
        });
  }

  /// The variables that begin with `prefix`, by the rest of their names.
  static NavigableMap<String, String> withPrefix(String prefix, Map<String, String> environment) {
    TreeMap<String, String> found = new TreeMap<>();
    environment.forEach(
        (name, value) -> {
          if (name.startsWith(prefix)) {
            String rest = name.substring(prefix.length());
            boolean isServiceLink =
                SERVICE_LINK.matcher(rest).matches()
                    || (rest.endsWith("PORT") && value.matches("(tcp|udp)://.*"));
            if (!isServiceLink) {
              found.put(rest, value);
            }
          }
        });
    return found;
  }

  static String plain(String variable) {
    return variable
        .toLowerCase(Locale.ROOT)
        .replace("___", "-")
        .replace('_', '.')
        .replace("..", "_");
  }

  /// Puts back the underscores of a listener and the dashes of a mechanism, which few people
  /// escape.
  private static String ofListener(String name, SortedSet<String> listeners) {
    String rest = name.substring(OF_LISTENER.length());
    for (String listener : listeners.reversed()) {
      String own = listener.toLowerCase(Locale.ROOT);
      if (rest.startsWith(own.replace('_', '.') + ".")) {
        rest = own + rest.substring(own.length());
        break;
      }
    }
    return OF_LISTENER + rest.replaceFirst("\\.scram\\.sha\\.(256|512)\\.", ".scram-sha-$1.");
  }
}
