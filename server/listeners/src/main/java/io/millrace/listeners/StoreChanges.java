package io.millrace.listeners;

import io.millrace.config.ListenerStores;
import io.millrace.metadata.config.InvalidConfigException;
import io.millrace.metadata.config.SettingName;
import io.millrace.metadata.config.StoreKeys;
import io.millrace.security.tls.Replacement;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces the key stores and trust stores of a node's listeners while it runs (KIP-226). Open
/// connections are unaffected. The [StoreFile] is updated for the next start.
public final class StoreChanges {
  private static final Logger LOG = LoggerFactory.getLogger(StoreChanges.class);

  private final SecureNet net;
  private final ReentrantLock lock = new ReentrantLock();

  /// The dynamic settings of the node in the latest metadata, and their offset.
  private StoreFile.Content wanted;

  /// The settings in use. A listener keeps its stores if the wanted ones are broken.
  private final SortedMap<String, String> inUse;

  /// The settings in the file.
  private SortedMap<String, String> written;

  private boolean hasWriteFailed;
  private volatile BooleanSupplier isCatchingUp = () -> false;

  public StoreChanges(SecureNet net) {
    this.net = net;
    this.wanted = net.kept();
    this.inUse = new TreeMap<>(wanted.settings());
    this.written = wanted.settings();
  }

  /// Whether the node uses TLS under the name of this listener.
  public boolean has(String listener) {
    return !net.encrypted(listener).isEmpty();
  }

  /// Returns the reason why a listener cannot use the stores that these dynamic settings name;
  /// empty if it can. Reads the files.
  public Optional<String> validate(String listener, Map<String, String> settings) {
    if (!has(listener)) {
      return Optional.of("this node has no listener " + listener + " with TLS");
    }
    try {
      for (SecureNet.Encrypted each : net.encrypted(listener)) {
        ListenerStores stores = each.stores();
        each.tls()
            .checkStores(
                net.sources(stores, settings),
                new Replacement(
                    stores.allowsOtherName(),
                    stores.allowsFewerHosts(),
                    net.peerCheck(listener).isPresent()));
      }
      return Optional.empty();
    } catch (IOException | InvalidConfigException e) {
      return Optional.of(
          "the stores of listener " + listener + " stay as they are: " + e.getMessage());
    }
  }

  /// Reloads the store files of a listener now. A request that sets the current values again
  /// triggers this.
  public void reload(String listener) {
    lock.lock();
    try {
      use(listener);
      keep();
    } finally {
      lock.unlock();
    }
  }

  /// A new or restored voter passes through the stores of its past, and has no file that is newer.
  public void ignoreMetadataWhile(BooleanSupplier condition) {
    isCatchingUp = condition;
  }

  /// Applies the node's dynamic settings from the metadata at an offset. A voter starts with
  /// metadata older than the file, which may name stores that the other nodes no longer accept.
  ///
  /// @param isCurrent whether to apply the metadata even if they are older, as for restored
  ///   controllers
  public void follow(long offset, SortedMap<String, String> settings, boolean isCurrent) {
    if (isCatchingUp.getAsBoolean()) {
      return;
    }
    lock.lock();
    try {
      if (offset < wanted.offset() && !(isCurrent && wanted.equals(net.kept()))) {
        return;
      }
      SortedMap<String, String> before = wanted.settings();
      wanted = new StoreFile.Content(offset, settings);
      if (!before.equals(settings)) {
        net.encrypted().stream()
            .map(each -> each.stores().listener())
            .distinct()
            .filter(
                each ->
                    !StoreKeys.ofListener(before, each)
                        .equals(StoreKeys.ofListener(settings, each)))
            .forEach(this::use);
      }
      keep();
    } finally {
      lock.unlock();
    }
  }

  private void use(String listener) {
    try {
      for (SecureNet.Encrypted each : net.encrypted(listener)) {
        each.tls().useStores(net.sources(each.stores(), wanted.settings()));
      }
    } catch (IOException | InvalidConfigException e) {
      LOG.error(
          "Listener {} keeps its keys and certificates, since those that were set for it cannot be"
              + " used: {}",
          listener,
          e.getMessage());
      return;
    }
    LOG.info("Listener {} uses its changed key store and trust store", listener);
    inUse.keySet().removeIf(name -> SettingName.of(name).isOfListener(listener));
    wanted
        .settings()
        .forEach(
            (name, value) -> {
              if (StoreKeys.contains(name) && SettingName.of(name).isOfListener(listener)) {
                inUse.put(name, value);
              }
            });
  }

  private void keep() {
    if (inUse.equals(written)) {
      return;
    }
    try {
      net.file().write(new StoreFile.Content(wanted.offset(), inUse));
      written = new TreeMap<>(inUse);
      hasWriteFailed = false;
    } catch (IOException e) {
      if (!hasWriteFailed) {
        LOG.error(
            "Cannot write {}, so a restart would bring back the stores from before: {}. Trying again with each change of the metadata",
            net.file().path(),
            e.getMessage());
      }
      hasWriteFailed = true;
    }
  }
}
