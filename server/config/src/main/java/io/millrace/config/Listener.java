package io.millrace.config;

import io.millrace.host.Net.Endpoint;
import io.millrace.security.tls.TlsSettings.ClientCertificates;

/// A named listener with its bind and advertised addresses, from `listeners` and
/// `advertised.listeners`.
///
/// @param bind where to listen; an empty host means all interfaces, port 0 a free port
/// @param advertised the address for clients; port 0 means the bound port
/// @param security the TLS and SASL settings
public record Listener(String name, Endpoint bind, Endpoint advertised, ListenerSecurity security) {
  /// The advertised address once the listener is bound to `port`.
  public Endpoint advertisedAt(int port) {
    return advertised.port() == 0 ? new Endpoint(advertised.host(), port) : advertised;
  }

  /// Whether only this machine can connect.
  public boolean isLoopback() {
    return isLoopback(bind.host());
  }

  /// Whether clients can connect without authenticating by SASL or certificate.
  public boolean allowsAnonymous() {
    return !security.protocol().usesSasl()
        && security.tls().filter(tls -> tls.clients() == ClientCertificates.REQUIRED).isEmpty();
  }

  static boolean isLoopback(String host) {
    return host.equals("localhost") || host.startsWith("127.") || host.equals("::1");
  }
}
