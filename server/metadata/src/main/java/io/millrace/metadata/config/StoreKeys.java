package io.millrace.metadata.config;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The settings for the key store and the trust store of a listener. They are the only security
/// settings that can change while a broker runs (KIP-226), and only with the listener's prefix.
public final class StoreKeys {
  private static final List<String> NAMES =
      List.of(
          BrokerKeys.SSL_KEY_PASSWORD.name(),
          BrokerKeys.SSL_KEYSTORE_CERTIFICATE_CHAIN.name(),
          BrokerKeys.SSL_KEYSTORE_KEY.name(),
          BrokerKeys.SSL_KEYSTORE_LOCATION.name(),
          BrokerKeys.SSL_KEYSTORE_PASSWORD.name(),
          BrokerKeys.SSL_KEYSTORE_TYPE.name(),
          BrokerKeys.SSL_TRUSTSTORE_CERTIFICATES.name(),
          BrokerKeys.SSL_TRUSTSTORE_LOCATION.name(),
          BrokerKeys.SSL_TRUSTSTORE_PASSWORD.name(),
          BrokerKeys.SSL_TRUSTSTORE_TYPE.name());

  private StoreKeys() {}

  /// Whether the name is a store setting, with or without a prefix.
  public static boolean contains(String name) {
    return NAMES.contains(SettingName.of(name).setting());
  }

  /// Whether a setting is a store setting with a non-default value. Tools send the defaults too,
  /// even for listeners without TLS.
  public static boolean isSet(String name, String value) {
    return contains(name)
        && SettingName.of(name)
            .definition()
            .flatMap(ConfigDefinition::defaultText)
            .filter(value::equals)
            .isEmpty();
  }

  /// Returns the store settings in `settings` that have no prefix.
  public static SortedMap<String, String> general(Map<String, String> settings) {
    TreeMap<String, String> found = new TreeMap<>(settings);
    found.keySet().retainAll(NAMES);
    return found;
  }

  /// Returns the store settings in `settings` that have the listener's prefix, with the prefix
  /// removed.
  public static SortedMap<String, String> ofListener(
      Map<String, String> settings, String listener) {
    TreeMap<String, String> found = new TreeMap<>();
    settings.forEach(
        (name, value) -> {
          SettingName split = SettingName.of(name);
          if (split.isOfListener(listener) && NAMES.contains(split.setting())) {
            found.put(split.setting(), value);
          }
        });
    return found;
  }
}
