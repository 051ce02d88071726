package io.millrace.cli.client;

import io.millrace.host.Net;
import io.millrace.security.ClientSecurity;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/// How a command reaches a cluster.
///
/// @param bootstrap addresses of the form `HOST:PORT`, with commas between them
/// @param settings the settings from the `--config` file, which is read once, since it may be a
///   pipe
public record ClusterAccess(
    String bootstrap, Map<String, String> settings, ClientSecurity security) {
  /// Validates the addresses against the settings.
  ///
  /// @param addressOption and `fileOption` are named in messages
  /// @throws IllegalArgumentException with a message for the user
  public static ClusterAccess of(
      String addressOption, String addresses, String fileOption, Map<String, String> settings) {
    String bootstrap;
    try {
      bootstrap = withoutListeners(addresses, settings);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(addressOption + ": " + e.getMessage(), e);
    }
    try {
      return new ClusterAccess(bootstrap, settings, SecurityFile.security(settings));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(fileOption + ": " + e.getMessage(), e);
    }
  }

  /// Checks addresses, and drops the listener names of those like `SASL_SSL://HOST:PORT`. A name
  /// that promises encryption is refused unless the settings ask for it.
  static String withoutListeners(String addresses, Map<String, String> settings) {
    StringJoiner plain = new StringJoiner(",");
    for (String each : addresses.split(",", -1)) {
      String[] parts = each.strip().split("://", 2);
      String listener = parts.length == 2 ? parts[0].toUpperCase(Locale.ROOT) : "";
      if (listener.matches(".*(SSL|TLS).*|HTTPS")
          && !SecurityFile.protocol(settings).endsWith("SSL")) {
        throw new IllegalArgumentException(
            "'"
                + each.strip()
                + "' needs a file with security.protocol=SSL or SASL_SSL, or nothing would be encrypted");
      }
      plain.add(parts[parts.length - 1]);
    }
    var _ = Net.Endpoint.parseAll(plain.toString());
    return plain.toString();
  }

  /// Omits secrets.
  @Override
  public String toString() {
    return bootstrap;
  }
}
