package io.millrace.ops.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A listener that other machines can reach, as a broker's settings describe it.
record Listener(String name, String protocol) {
  private static final Pattern LOOPBACK =
      Pattern.compile("(.*://|\\d+@)?(LOCALHOST|127(\\.\\d+){3}|\\[::1]):\\d+");

  /// Returns those of a broker, and that of its controllers if they are other nodes.
  static List<Listener> exposed(Map<String, String> settings) {
    Map<String, String> protocols = new TreeMap<>();
    for (String pair : items(settings, "listener.security.protocol.map")) {
      String[] parts = pair.split(":", 2);
      protocols.put(parts[0].strip(), parts[parts.length - 1].strip());
    }
    List<String> controllers = items(settings, "controller.listener.names");
    List<String> remote = new ArrayList<>(controllers.stream().limit(1).toList());
    List<String> names = new ArrayList<>();
    for (String address : items(settings, "listeners")) {
      String name = address.split(":", 2)[0];
      remote.remove(name);
      if (!LOOPBACK.matcher(address).matches()) {
        names.add(name);
      }
    }
    List<String> quorum = new ArrayList<>(items(settings, "controller.quorum.voters"));
    quorum.addAll(items(settings, "controller.quorum.bootstrap.servers"));
    if (!quorum.stream().allMatch(LOOPBACK.asMatchPredicate())) {
      names.addAll(remote);
    }
    return names.stream()
        .map(
            name ->
                new Listener(
                    name,
                    protocols.getOrDefault(name, controllers.contains(name) ? "PLAINTEXT" : name)))
        .toList();
  }

  private static List<String> items(Map<String, String> settings, String name) {
    return Stream.of(settings.getOrDefault(name, "").toUpperCase(Locale.ROOT).split(",", -1))
        .map(String::strip)
        .filter(each -> !each.isEmpty())
        .toList();
  }

  boolean isEncrypted() {
    return protocol.equals("SSL") || protocol.equals("SASL_SSL");
  }

  boolean usesSasl() {
    return protocol.startsWith("SASL_");
  }

  /// The name of a setting for this listener alone.
  String own(String setting) {
    return "listener.name." + name.toLowerCase(Locale.ROOT) + "." + setting;
  }
}
