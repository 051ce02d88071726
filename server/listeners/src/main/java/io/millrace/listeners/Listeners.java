package io.millrace.listeners;

import io.millrace.config.BrokerConfig;
import io.millrace.config.Listener;
import io.millrace.config.ListenerSecurity;
import io.millrace.config.SaslSettings;
import io.millrace.host.Net;
import io.millrace.listeners.login.Principal;
import io.millrace.security.tls.Tls;
import io.millrace.security.tls.TlsSettings;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The sockets that a node listens on. All are bound at the start, so that the node can register
/// with its addresses. Connections wait until they are served.
public final class Listeners implements Closeable {
  private final List<Bound> clients = new ArrayList<>();
  private final List<Bound> controllers = new ArrayList<>();
  private final StoreChanges stores;

  /// A listener with its socket.
  public record Bound(Listener settings, Net.Listener socket, Optional<Tls> tls) {
    public String name() {
      return settings.name();
    }

    /// The principal that this node has at the same listener of another node.
    public Principal ownPrincipal() {
      ListenerSecurity security = settings.security();
      if (security.sasl().isPresent()) {
        SaslSettings sasl = security.sasl().get();
        Optional<String> ofKerberos =
            sasl.kerberos()
                .flatMap(
                    each -> each.service().ownUser().map(each.userPrefix().orElse("")::concat));
        return sasl.ownUser().or(() -> ofKerberos).map(Principal::user).orElse(Principal.ANONYMOUS);
      }
      boolean asksForCertificates =
          security
              .tls()
              .filter(each -> each.clients() != TlsSettings.ClientCertificates.NONE)
              .isPresent();
      return tls.filter(_ -> asksForCertificates)
          .flatMap(Tls::subject)
          .flatMap(security.names()::find)
          .map(Principal::user)
          .orElse(Principal.ANONYMOUS);
    }
  }

  /// Throws `IOException` with a one-line message for the operator if an address cannot be used.
  public Listeners(SecureNet net, BrokerConfig config) throws IOException {
    this.stores = new StoreChanges(net);
    try {
      if (config.node().isBroker()) {
        for (Listener listener : config.network().listeners()) {
          clients.add(bind(net, listener));
        }
      }
      if (config.network().controller().isPresent()) {
        Listener listener = config.network().controller().get();
        controllers.add(bind(net, listener));
      }
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  private static Bound bind(SecureNet net, Listener listener) throws IOException {
    String what = "listener " + listener.name();
    return new Bound(
        listener,
        net.of(listener.security(), what).listen(listener.bind()),
        net.tls(listener.security(), what));
  }

  /// The listeners for clients and other brokers.
  public List<Bound> clients() {
    return clients;
  }

  /// The listener of the controller, if this node has one for other nodes.
  public List<Bound> controllers() {
    return controllers;
  }

  /// Replaces the keys and certificates of the listeners.
  public StoreChanges stores() {
    return stores;
  }

  /// All listeners.
  public List<Bound> all() {
    return Stream.concat(clients.stream(), controllers.stream()).toList();
  }

  /// The addresses for clients, one per listener.
  public List<Net.Endpoint> endpoints() {
    return clients.stream()
        .map(each -> each.settings().advertisedAt(each.socket().endpoint().port()))
        .toList();
  }

  @Override
  public void close() throws IOException {
    for (Bound each : all()) {
      each.socket().close();
    }
  }
}
