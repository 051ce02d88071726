package io.millrace.broker.config;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.SettingName;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// `security.protocol` and `sasl.mechanism` are client settings that many guides put into a
/// broker's file. They are harmless if a listener uses the protocol or mechanism that they name.
/// Otherwise the operator may wrongly believe that they protect the broker.
final class ClientSettingsCheck {
  private static final String PROTOCOL = "security.protocol";
  private static final String MECHANISM = "sasl.mechanism";

  private ClientSettingsCheck() {}

  static boolean contains(String name) {
    return name.equals(PROTOCOL) || name.equals(MECHANISM);
  }

  /// @param ofListeners the settings with the prefix of a listener
  static boolean isFulfilled(
      String name, String value, Config config, Map<String, String> ofListeners) {
    List<String> protocols =
        config.get(BrokerKeys.LISTENERS).stream()
            .map(address -> address.split(":", -1)[0])
            .map(listener -> ProtocolMap.mapped(config, listener).orElse(listener))
            .toList();
    if (name.equals(PROTOCOL)) {
      return protocols.stream().anyMatch(value.strip()::equalsIgnoreCase);
    }
    Stream<String> ofSingle =
        ofListeners.entrySet().stream()
            .filter(
                each ->
                    SettingName.of(each.getKey())
                        .setting()
                        .equals(BrokerKeys.SASL_ENABLED_MECHANISMS.name()))
            .flatMap(each -> Stream.of(each.getValue().split(",", -1)));
    return protocols.stream().anyMatch(protocol -> protocol.matches("(?i)SASL_.*"))
        && Stream.concat(config.get(BrokerKeys.SASL_ENABLED_MECHANISMS).stream(), ofSingle)
            .anyMatch(mechanism -> mechanism.strip().equalsIgnoreCase(value.strip()));
  }
}
