package io.millrace.config;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;

/// `security.protocol` and `sasl.mechanism` are client settings that many guides put into a
/// broker's file. The mechanism alone asks for nothing, and the protocol is harmless if a listener
/// uses it. Otherwise the operator may wrongly believe that it protects the broker.
final class ClientSettingsCheck {
  private static final String PROTOCOL = "security.protocol";
  private static final String MECHANISM = "sasl.mechanism";

  private ClientSettingsCheck() {}

  static boolean contains(String name) {
    return name.equals(PROTOCOL) || name.equals(MECHANISM);
  }

  static boolean isHarmless(String name, String value, Config config) {
    return name.equals(MECHANISM)
        || config.get(BrokerKeys.LISTENERS).stream()
            .map(address -> address.split(":", -1)[0])
            .map(listener -> ProtocolMap.mapped(config, listener).orElse(listener))
            .anyMatch(value.strip()::equalsIgnoreCase);
  }
}
