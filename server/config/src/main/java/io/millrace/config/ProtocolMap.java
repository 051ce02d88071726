package io.millrace.config;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigKey;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Reads `listener.security.protocol.map`: a listener has the protocol of its name, unless the map
/// gives it another.
record ProtocolMap(ServerProperties properties, List<String> controllerNames) {

  /// The protocol of a listener.
  ///
  /// @param setting the setting that names the listener; the error cites it if there is no such
  ///   protocol
  Protocol of(String listener, ConfigKey<?> setting) {
    // Kafka's default map has the controller's usual name.
    String name =
        mapped(properties.config(), listener)
            .orElse(controllerNames.contains(listener) ? "PLAINTEXT" : listener);
    for (Protocol protocol : Protocol.values()) {
      if (protocol.name().equals(name)) {
        return protocol;
      }
    }
    throw properties.invalidValue(
        setting,
        "has a listener "
            + listener
            + " of no known protocol. Name it PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL, or map"
            + " it in listener.security.protocol.map as "
            + listener
            + ":PLAINTEXT");
  }

  /// The protocol that the map assigns to a listener, in upper case.
  static Optional<String> mapped(Config config, String listener) {
    Optional<String> name = Optional.empty();
    for (String pair : config.get(BrokerKeys.LISTENER_SECURITY_PROTOCOL_MAP).split(",", -1)) {
      int colon = pair.indexOf(':');
      if (colon > 0 && pair.substring(0, colon).strip().equalsIgnoreCase(listener)) {
        name = Optional.of(pair.substring(colon + 1).strip().toUpperCase(Locale.ROOT));
      }
    }
    return name;
  }
}
