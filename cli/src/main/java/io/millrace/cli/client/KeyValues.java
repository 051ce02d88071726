package io.millrace.cli.client;

import io.millrace.ops.text.SettingUnits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reads `name=value` arguments.
public final class KeyValues {
  private KeyValues() {}

  /// Throws `IllegalArgumentException` for an argument without a name or an equals sign.
  public static Map<String, String> parse(List<String> arguments) {
    Map<String, String> values = new TreeMap<>();
    pairs(arguments).forEach(pair -> values.put(pair.getKey(), pair.getValue()));
    return values;
  }

  /// The same for settings of topics and brokers, whose values may have units.
  public static Map<String, String> settings(List<String> arguments) {
    Map<String, String> settings = parse(arguments);
    settings.replaceAll(SettingUnits::plain);
    return settings;
  }

  /// The same in their original order, including repeated names.
  public static List<Map.Entry<String, String>> pairs(List<String> arguments) {
    List<Map.Entry<String, String>> pairs = new ArrayList<>();
    for (String argument : arguments) {
      int equals = argument.indexOf('=');
      if (equals <= 0) {
        throw new IllegalArgumentException("'" + argument + "' is not of the form name=value");
      }
      pairs.add(Map.entry(argument.substring(0, equals), argument.substring(equals + 1)));
    }
    return pairs;
  }
}
