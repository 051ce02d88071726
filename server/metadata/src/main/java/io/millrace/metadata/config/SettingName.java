package io.millrace.metadata.config;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The name of a broker setting, split at its prefixes:
/// `[listener.name.<listener>.[<mechanism>.]]<setting>`. Validation and lookup both split names
/// here, so that they cannot disagree.
///
/// @param listener in upper case
/// @param mechanism in upper case; it need not be one that exists
/// @param setting the rest, which need not be a known setting
public record SettingName(Optional<String> listener, Optional<String> mechanism, String setting) {
  private static final Pattern LISTENER = Pattern.compile("listener\\.name\\.([^.]+)\\.(.+)");

  public static SettingName of(String name) {
    Matcher prefixed = LISTENER.matcher(name);
    if (!prefixed.matches()) {
      return new SettingName(Optional.empty(), Optional.empty(), name);
    }
    Optional<String> listener = Optional.of(prefixed.group(1).toUpperCase(Locale.ROOT));
    String rest = prefixed.group(2);
    int dot = rest.indexOf('.');
    return isKnown(rest) || dot < 0 || !isKnown(rest.substring(dot + 1))
        ? new SettingName(listener, Optional.empty(), rest)
        : new SettingName(
            listener,
            Optional.of(rest.substring(0, dot).toUpperCase(Locale.ROOT)),
            rest.substring(dot + 1));
  }

  private static boolean isKnown(String setting) {
    return Tables.BROKER.find(setting).isPresent();
  }

  /// The definition of the setting, if it is in the table.
  Optional<ConfigDefinition> definition() {
    return Tables.BROKER.find(setting);
  }

  /// Whether the prefix is that of this listener, without a mechanism.
  public boolean isOfListener(String name) {
    return mechanism.isEmpty() && listener.filter(name::equalsIgnoreCase).isPresent();
  }

  /// Whether the prefix is that of this listener and this mechanism.
  public boolean isOfMechanism(String listenerName, String mechanismName) {
    return listener.filter(listenerName::equalsIgnoreCase).isPresent()
        && mechanism.filter(mechanismName::equalsIgnoreCase).isPresent();
  }
}
