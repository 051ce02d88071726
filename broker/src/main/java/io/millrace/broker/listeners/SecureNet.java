package io.millrace.broker.listeners;

import io.millrace.broker.config.ListenerSecurity;
import io.millrace.broker.config.ListenerStores;
import io.millrace.broker.config.LoginSettings;
import io.millrace.broker.config.Protocol;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.security.tls.Tls;
import io.millrace.security.tls.TlsException;
import io.millrace.security.tls.TlsSettings;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The network of a node, protected as its listeners ask for. A listener shares its keys with the
/// connections to the same listener of other nodes. Safe for use by several tasks once the node has
/// started.
public final class SecureNet {
  private static final Logger LOG = LoggerFactory.getLogger(SecureNet.class);

  private final Host host;
  private final List<Encrypted> known = new CopyOnWriteArrayList<>();

  /// The TLS of a listener, with the settings that it was started with.
  record Encrypted(ListenerStores stores, Protocol protocol, TlsSettings settings, Tls tls) {}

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
    ListenerStores stores = security.stores().orElseThrow();
    for (Encrypted each : encrypted(stores.listener())) {
      if (each.protocol() == security.protocol() && each.settings().equals(settings)) {
        return Optional.of(each.tls());
      }
    }
    try {
      Tls tls = new Tls(host.disk(), host.clock(), settings, LOG::warn, names(security));
      known.add(new Encrypted(stores, security.protocol(), settings, tls));
      return Optional.of(tls);
    } catch (TlsException e) {
      throw new IOException(what + ": " + e.getMessage(), e);
    }
  }

  /// Where the certificate names the user, a connection ends if no rule fits it.
  private static Tls.NameCheck names(ListenerSecurity security) {
    if (security.protocol().hasLogins()) {
      return Tls.NameCheck.ANY;
    }
    return name -> {
      if (security.names().find(name.getName()).isEmpty()) {
        throw new TlsException(
            "no rule of ssl.principal.mapping.rules fits its certificate " + name.getName());
      }
    };
  }

  List<Encrypted> encrypted() {
    return known;
  }

  List<Encrypted> encrypted(String listener) {
    return known.stream().filter(each -> each.stores().listener().equals(listener)).toList();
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
