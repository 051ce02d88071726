package io.millrace.config;

import io.millrace.host.Net.Endpoint;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.ConfigKey;
import io.millrace.security.tls.TlsSettings;
import java.util.ArrayList;
import java.util.List;

/// Reads `http.listeners`: addresses such as `http://127.0.0.1:9404`. An `https` address uses the
/// keys that `ssl.` settings name, or those with the prefix `listener.name.https.`. It requests
/// client certificates only if `ssl.client.auth` has that prefix.
final class WebListeners {
  private static final ConfigKey<List<String>> SETTING = BrokerKeys.HTTP_LISTENERS;
  private static final String PLAIN = "http://";
  private static final String ENCRYPTED = "https://";

  private WebListeners() {}

  static List<Listener> parse(ServerProperties properties) {
    List<Listener> listeners = new ArrayList<>();
    for (String text : properties.config().get(SETTING)) {
      boolean isEncrypted = text.startsWith(ENCRYPTED);
      if (!isEncrypted && !text.startsWith(PLAIN)) {
        throw properties.invalidValue(
            SETTING, "must be addresses as http://host:port or https://host:port");
      }
      String address = text.substring((isEncrypted ? ENCRYPTED : PLAIN).length());
      Endpoint bind =
          ListenerParser.address(
              properties,
              SETTING,
              address.endsWith("/") ? address.substring(0, address.length() - 1) : address);
      listeners.add(
          new Listener(
              isEncrypted ? "HTTPS" : "HTTP", bind, bind, security(properties, isEncrypted)));
    }
    return listeners;
  }

  private static ListenerSecurity security(ServerProperties properties, boolean isEncrypted) {
    if (!isEncrypted) {
      return ListenerSecurity.NONE;
    }
    ListenerSecurity security = new SecurityParser(properties).ofPages("HTTPS");
    if (security.tls().flatMap(TlsSettings::own).isEmpty()) {
      throw properties.invalidValue(
          SETTING,
          "needs a key with a certificate: set %s or %s"
              .formatted(BrokerKeys.SSL_KEYSTORE_LOCATION, BrokerKeys.SSL_KEYSTORE_KEY));
    }
    return security;
  }
}
