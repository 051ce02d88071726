package io.millrace.broker.listeners;

import io.millrace.broker.config.ListenerStores;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.metadata.config.StoreKeys;
import io.millrace.security.tls.Replacement;
import io.millrace.security.tls.Tls;
import io.millrace.security.tls.TlsSettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces the key stores and trust stores of a node's listeners while it runs (KIP-226).
/// Connections that are open stay as they are.
public final class StoreChanges {
  private static final Logger LOG = LoggerFactory.getLogger(StoreChanges.class);

  private final SecureNet net;
  private final List<String> ofNodes;

  /// @param ofNodes the names of the listeners that nodes use among themselves
  StoreChanges(SecureNet net, List<String> ofNodes) {
    this.net = net;
    this.ofNodes = ofNodes;
  }

  /// Whether the node uses TLS under the name of this listener.
  public boolean has(String listener) {
    return !net.encrypted(listener).isEmpty();
  }

  /// Why the stores of a listener cannot be those that the node's dynamic settings would name;
  /// empty if they can. Reads the files.
  public Optional<String> complaint(String listener, Map<String, String> settings) {
    if (!has(listener)) {
      return Optional.of("this node has no listener " + listener + " with TLS");
    }
    try {
      for (SecureNet.Encrypted each : net.encrypted(listener)) {
        ListenerStores stores = each.stores();
        each.tls()
            .checkStores(
                sources(stores, settings),
                new Replacement(
                    stores.allowsOtherName(),
                    stores.allowsFewerHosts(),
                    ofNodes.contains(listener)));
      }
      return Optional.empty();
    } catch (IOException | InvalidConfigException e) {
      return Optional.of(
          "the stores of listener " + listener + " stay as they are: " + e.getMessage());
    }
  }

  /// Reads the files of a listener now. A request that sets what is set already asks for that.
  public void reload(String listener) {
    net.encrypted(listener).stream().map(SecureNet.Encrypted::tls).forEach(Tls::reload);
  }

  /// Follows a change of the node's dynamic settings.
  public void follow(Map<String, String> before, Map<String, String> after) {
    for (SecureNet.Encrypted each : net.encrypted()) {
      String listener = each.stores().listener();
      if (StoreKeys.ofListener(before, listener).equals(StoreKeys.ofListener(after, listener))) {
        continue;
      }
      try {
        each.tls().useStores(sources(each.stores(), after));
        LOG.info("Listener {} uses its changed key store and trust store", listener);
      } catch (IOException | InvalidConfigException e) {
        LOG.error(
            "Listener {} keeps its keys and certificates, since those that were set for it cannot be"
                + " used: {}",
            listener,
            e.getMessage());
      }
    }
  }

  private static TlsSettings sources(ListenerStores started, Map<String, String> settings) {
    TlsSettings next = started.with(StoreKeys.ofListener(settings, started.listener())).sources();
    // Without one, all authorities of the JDK would be trusted.
    if (next.trusted().isEmpty() && started.sources().trusted().isPresent()) {
      throw new InvalidConfigException("its trust store cannot be removed");
    }
    if (next.own().isEmpty() && started.sources().own().isPresent()) {
      throw new InvalidConfigException("its key store cannot be removed");
    }
    return next;
  }
}
