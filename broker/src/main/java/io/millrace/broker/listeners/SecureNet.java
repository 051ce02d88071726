package io.millrace.broker.listeners;

import io.millrace.broker.config.ListenerSecurity;
import io.millrace.broker.config.LoginSettings;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.security.tls.Tls;
import io.millrace.security.tls.TlsException;
import io.millrace.security.tls.TlsSettings;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The network of a node, protected as its listeners ask for. Listeners and connections with the
/// same settings share their keys. Used by the task that starts the node.
public final class SecureNet {
  private static final Logger LOG = LoggerFactory.getLogger(SecureNet.class);

  private final Host host;
  private final Map<TlsSettings, Tls> known = new HashMap<>();

  public SecureNet(Host host) {
    this.host = host;
  }

  /// The plain network, or TLS over it.
  ///
  /// @param what stands before complaints about keys and certificates
  public Net of(ListenerSecurity security, String what) throws IOException {
    return tls(security, what).map(encrypted -> encrypted.over(host.net())).orElse(host.net());
  }

  /// The TLS that a listener asks for, if it does.
  Optional<Tls> tls(ListenerSecurity security, String what) throws IOException {
    if (security.tls().isEmpty()) {
      return Optional.empty();
    }
    TlsSettings settings = security.tls().get();
    Tls tls = known.get(settings);
    if (tls == null) {
      try {
        tls = new Tls(host.disk(), host.clock(), settings, LOG::warn);
      } catch (TlsException e) {
        throw new IOException(what + ": " + e.getMessage(), e);
      }
      known.put(settings, tls);
    }
    return Optional.of(tls);
  }

  /// Connections to other nodes, which log this one in.
  ///
  /// @param security of the listener where the others are reached
  public ConnectionPool pool(ListenerSecurity security, int nodeId, int maxBytes)
      throws IOException {
    return new ConnectionPool(
        host.with(of(security, "connections to other nodes")),
        "node-" + nodeId,
        maxBytes,
        security.logins().flatMap(LoginSettings::own));
  }
}
