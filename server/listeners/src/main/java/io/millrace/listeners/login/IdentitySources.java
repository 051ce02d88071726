package io.millrace.listeners.login;

import io.millrace.config.OAuthSettings;
import io.millrace.host.Host;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/// What the listeners and the HTTP pages of a node share to authenticate clients. It is complete
/// before it starts.
public final class IdentitySources {
  final NodeCredentials nodes;
  final ExternalNames names;
  private final Host host;
  private final Map<OAuthSettings, OAuthVerifier> verifiers = new LinkedHashMap<>();

  public IdentitySources(Host host, NodeCredentials nodes, ExternalNames names) {
    this.host = host;
    this.nodes = nodes;
    this.names = names;
  }

  /// Equal settings share a verifier, so that the issuer's keys are read once.
  OAuthVerifier verifier(OAuthSettings settings) {
    return verifiers.computeIfAbsent(settings, _ -> new OAuthVerifier(host, settings, names));
  }

  /// Starts reading the issuers' keys. Throws `IOException` with a message for the operator.
  public void start() throws IOException {
    for (OAuthVerifier each : verifiers.values()) {
      each.keys().start();
    }
  }

  public void stop() throws InterruptedException {
    for (OAuthVerifier each : verifiers.values()) {
      each.keys().stop();
    }
  }
}
