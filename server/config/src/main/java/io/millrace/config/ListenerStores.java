package io.millrace.config;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.metadata.config.StoreKeys;
import io.millrace.security.tls.TlsSettings;
import java.nio.file.InvalidPathException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The settings for the key store and the trust store of a listener.
///
/// @param values the [StoreKeys] that apply to the listener, without a prefix
/// @param allowsOtherName `ssl.allow.dn.changes`
/// @param allowsFewerHosts `ssl.allow.san.changes`
public record ListenerStores(
    String listener,
    SortedMap<String, String> values,
    boolean allowsOtherName,
    boolean allowsFewerHosts) {

  /// These settings, overridden by more specific ones. A store is a file or text: whichever the
  /// more specific settings name replaces both.
  ///
  /// Throws [InvalidConfigException] if they name both.
  public ListenerStores with(Map<String, String> specific) {
    TreeMap<String, String> merged = new TreeMap<>(values);
    choose(
        merged,
        specific,
        BrokerKeys.SSL_KEYSTORE_LOCATION.name(),
        BrokerKeys.SSL_KEYSTORE_KEY.name());
    choose(
        merged,
        specific,
        BrokerKeys.SSL_TRUSTSTORE_LOCATION.name(),
        BrokerKeys.SSL_TRUSTSTORE_CERTIFICATES.name());
    merged.putAll(specific);
    return new ListenerStores(listener, merged, allowsOtherName, allowsFewerHosts);
  }

  private void choose(
      Map<String, String> merged, Map<String, String> specific, String file, String text) {
    boolean hasFile = !specific.getOrDefault(file, "").isBlank();
    boolean hasText = !specific.getOrDefault(text, "").isBlank();
    if (hasFile && hasText) {
      throw new InvalidConfigException(
          "listener %s has both %s and %s: remove one".formatted(listener, file, text));
    }
    if (hasFile || hasText) {
      merged.remove(hasFile ? text : file);
    }
  }

  /// TLS settings with these stores and nothing else. Throws [InvalidConfigException].
  public TlsSettings sources() {
    try {
      return TlsSettings.of(values);
    } catch (InvalidPathException e) {
      throw new InvalidConfigException(
          "listener %s: '%s' is not a path".formatted(listener, e.getInput()));
    }
  }

  /// Omits secrets.
  @Override
  public String toString() {
    return "stores of " + listener;
  }
}
