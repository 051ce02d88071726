package io.millrace.listeners;

import io.millrace.config.BrokerConfig;
import io.millrace.config.ConfigProviders;
import io.millrace.config.ListenerSecurity;
import io.millrace.config.ListenerStores;
import io.millrace.config.Protocol;
import io.millrace.config.QuorumConfig;
import io.millrace.config.SaslSettings;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.listeners.net.ClientConnection;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.metadata.config.StoreKeys;
import io.millrace.security.tls.PeerCheck;
import io.millrace.security.tls.Tls;
import io.millrace.security.tls.TlsException;
import io.millrace.security.tls.TlsSettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The network of a node, secured as its listeners require. A listener shares its keys with the
/// connections to the same listener of other nodes. Safe for use by several tasks once the node has
/// started.
public final class SecureNet {
  private static final Logger LOG = LoggerFactory.getLogger(SecureNet.class);

  private final Host host;
  private final BrokerConfig config;
  private final ConfigProviders providers;
  private final StoreFile file;
  private StoreFile.Content kept = new StoreFile.Content(-1, new TreeMap<>());
  private final List<Encrypted> known = new CopyOnWriteArrayList<>();

  /// The TLS of a listener, with the settings that it was started with.
  record Encrypted(ListenerStores stores, Protocol protocol, TlsSettings settings, Tls tls) {}

  public SecureNet(Host host, BrokerConfig config) {
    this.host = host;
    this.config = config;
    this.providers = config.network().providers().reading(host.disk());
    this.file =
        new StoreFile(host.disk(), config.storage().metadataDirectory().resolve(StoreFile.NAME));
  }

  /// Reads which stores were last set for this node. Called before anything else.
  ///
  /// Throws `IOException` with a one-line message for the operator.
  public void load() throws IOException {
    kept = file.read();
  }

  StoreFile file() {
    return file;
  }

  /// The dynamic settings that the node has started with.
  StoreFile.Content kept() {
    return kept;
  }

  /// The plain network, or TLS over it.
  ///
  /// @param what the prefix of error messages about keys and certificates
  public Net of(ListenerSecurity security, String what) throws IOException {
    return tls(security, what)
        .map(encrypted -> encrypted.over(host.net(), host.tasks()))
        .orElse(host.net());
  }

  /// Returns the TLS of a listener, if it uses TLS.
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
      Tls tls =
          new Tls(
              host.disk(),
              host.clock(),
              settings.withStoresOf(sources(stores, kept.settings())),
              LOG::warn,
              names(security),
              peerCheck(stores.listener()));
      tls.checkFilesOn(host.tasks());
      checkPeers(tls, stores.listener());
      known.add(new Encrypted(stores, security.protocol(), settings, tls));
      return Optional.of(tls);
    } catch (IOException | InvalidConfigException e) {
      String origin =
          StoreKeys.ofListener(kept.settings(), stores.listener()).isEmpty()
              ? ""
              : ". These stores were set while the node ran. " + file.wayOut();
      throw new IOException(what + ": " + e.getMessage() + origin, e);
    }
  }

  /// The stores of a listener under the node's dynamic settings. Throws [InvalidConfigException].
  TlsSettings sources(ListenerStores started, Map<String, String> settings) {
    SortedMap<String, String> dynamic = StoreKeys.ofListener(settings, started.listener());
    dynamic.replaceAll(
        (name, value) -> BrokerConfigs.mayBeSecret(name) ? providers.resolve(name, value) : value);
    TlsSettings next = started.with(dynamic).sources();
    // Without a trust store, all certificate authorities of the JDK would be trusted.
    if (next.trusted().isEmpty() && started.sources().trusted().isPresent()) {
      throw new InvalidConfigException("its trust store cannot be removed");
    }
    if (next.own().isEmpty() && started.sources().own().isPresent()) {
      throw new InvalidConfigException("its key store cannot be removed");
    }
    return next;
  }

  /// Empty for a listener that nodes do not use among themselves.
  Optional<PeerCheck> peerCheck(String listener) {
    if (config
        .settings()
        .get(BrokerKeys.CONTROLLER_LISTENER_NAMES)
        .getFirst()
        .equalsIgnoreCase(listener)) {
      return Optional.of(
          new PeerCheck(
              config
                  .quorum()
                  .self()
                  .filter(_ -> config.node().isController())
                  .map(self -> self.host())));
    }
    return config.network().listeners().stream()
        .filter(
            each -> each.name().equals(listener) && listener.equals(config.network().interBroker()))
        .findFirst()
        .map(each -> new PeerCheck(Optional.of(each.advertised().host())));
  }

  /// A node that knows of no other may well stay the only one.
  private void checkPeers(Tls tls, String listener) throws TlsException {
    if (config.quorum().membership() == QuorumConfig.Membership.ALONE) {
      return;
    }
    String faults = String.join("; ", tls.peerFaults());
    if (faults.isEmpty()) {
      return;
    }
    if (!config.quorum().beginsAlone()) {
      throw new TlsException("nodes would refuse each other: " + faults);
    }
    LOG.warn("No other node can join at listener {}: {}", listener, faults);
  }

  /// Where the certificate identifies the user, a connection is closed if no mapping rule matches.
  private static Tls.NameCheck names(ListenerSecurity security) {
    if (security.protocol().usesSasl()) {
      return Tls.NameCheck.ANY;
    }
    return name -> {
      if (security.names().find(name.getName()).isEmpty()) {
        throw new TlsException(
            "no rule of ssl.principal.mapping.rules matches its certificate " + name.getName());
      }
    };
  }

  List<Encrypted> encrypted() {
    return known;
  }

  List<Encrypted> encrypted(String listener) {
    return known.stream().filter(each -> each.stores().listener().equals(listener)).toList();
  }

  /// Returns a pool of authenticated connections to other nodes.
  ///
  /// @param security the settings of the listener where the other nodes are reached
  public ConnectionPool pool(ListenerSecurity security, int nodeId, int maxBytes)
      throws IOException {
    return ConnectionPool.ofNode(
        host.with(of(security, "connections to other nodes")),
        ClientConnection.NODE_CLIENT_ID + nodeId,
        maxBytes,
        security.sasl().flatMap(SaslSettings::own));
  }
}
