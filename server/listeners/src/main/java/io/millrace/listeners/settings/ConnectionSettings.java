package io.millrace.listeners.settings;

import io.millrace.config.Listener;
import io.millrace.config.NetworkConfig;
import io.millrace.listeners.net.AdmissionLimits;
import io.millrace.listeners.net.ConnectionLimits;
import io.millrace.listeners.net.SocketServer;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.StoredSettings;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The connection limits, static and dynamic.
public final class ConnectionSettings {
  private static final ConfigKey<Integer> MAX = BrokerKeys.MAX_CONNECTIONS;

  /// An administrator's tool has two connections to a broker.
  private static final int FOR_TOOL = 2;

  /// The connections that another broker may need: it fetches, asks coordinators, and forwards
  /// requests of clients.
  private static final int FOR_BROKER = 8;

  /// How long a client may take to read a response without records, or may pause in the middle of a
  /// request.
  private static final Duration STALL = Duration.ofSeconds(30);

  private final NetworkConfig network;
  private final BrokerSettings settings;

  /// The effective per-listener settings; the last one wins.
  private volatile List<SortedMap<String, String>> ofListeners;

  public ConnectionSettings(NetworkConfig network, BrokerSettings settings) {
    this.network = network;
    this.settings = settings;
    this.ofListeners = List.of(network.connections().ofListeners());
  }

  /// The limits at startup.
  public ConnectionLimits limits() {
    return new ConnectionLimits(
        network.requests().maxBytes(),
        started(),
        maxIdle(network.connections().maxIdleMs()),
        STALL);
  }

  private static Duration maxIdle(long ms) {
    Duration longest = Config.FOREVER;
    return ms < 0 || ms > longest.toMillis() ? longest : Duration.ofMillis(ms);
  }

  /// Updates the server's limits if a metadata change affects them.
  public void follow(ImageDelta delta, SocketServer server) {
    boolean isConcerned =
        delta.changedConfigs().stream()
            .anyMatch(resource -> resource.type() == ConfigResource.Type.BROKER);
    if (isConcerned) {
      ClusterImage image = delta.after();
      ofListeners =
          List.of(
              network.connections().ofListeners(),
              usable(image, ConfigResource.ALL_BROKERS),
              usable(image, ConfigResource.broker(settings.nodeId())));
      server.limitConnections(at(image));
    }
  }

  /// `max.connection.creation.rate` with the prefix of a listener; the largest number without one.
  public int creationRate(String listener) {
    return find(ofListeners, listener, BrokerKeys.MAX_CONNECTION_CREATION_RATE)
        .orElse(Integer.MAX_VALUE);
  }

  private AdmissionLimits started() {
    return limits(settings.started(), List.of(network.connections().ofListeners()));
  }

  private AdmissionLimits at(ClusterImage image) {
    AdmissionLimits limits = limits(settings.effective(image), ofListeners);
    AdmissionLimits first = started();
    int least = FOR_TOOL + FOR_BROKER * Math.max(0, image.brokers().size() - 1);
    TreeMap<String, Integer> byListener = new TreeMap<>();
    limits
        .maxByListener()
        .forEach(
            (name, max) ->
                byListener.put(
                    name, withRoom(max, first.maxByListener().getOrDefault(name, -1), least)));
    return new AdmissionLimits(
        withRoom(limits.max(), first.max(), least),
        byListener,
        withRoom(limits.maxPerAddress(), first.maxPerAddress(), least),
        limits.overrides(),
        limits.exempt());
  }

  private SortedMap<String, String> usable(ClusterImage image, ConfigResource resource) {
    TreeMap<String, String> usable = new TreeMap<>(image.config(resource));
    usable
        .keySet()
        .removeAll(StoredSettings.validationErrors(settings.started(), image, resource).keySet());
    return usable;
  }

  /// Raises a dynamic limit so that a tool can still connect and revert it. A static limit can be
  /// changed in the settings file, and there 0 is meant to block all clients.
  private static int withRoom(int limit, int started, int least) {
    return limit == 0 || limit == started ? limit : Math.max(limit, least);
  }

  /// @param given per-listener settings; the last one wins
  private AdmissionLimits limits(Config now, List<SortedMap<String, String>> given) {
    TreeMap<String, Integer> maxByListener = new TreeMap<>();
    for (Listener listener : network.listeners()) {
      find(given, listener.name(), MAX).ifPresent(max -> maxByListener.put(listener.name(), max));
    }
    return new AdmissionLimits(
        now.get(MAX),
        maxByListener,
        now.get(BrokerKeys.MAX_CONNECTIONS_PER_IP),
        AdmissionLimits.overrides(now.get(BrokerKeys.MAX_CONNECTIONS_PER_IP_OVERRIDES)),
        forOtherNodes());
  }

  private static Optional<Integer> find(
      List<SortedMap<String, String>> given, String listener, ConfigKey<Integer> key) {
    String name = "listener.name." + listener + "." + key.name();
    return given.reversed().stream()
        .flatMap(settings -> settings.entrySet().stream())
        .filter(entry -> entry.getKey().equalsIgnoreCase(name))
        .map(Map.Entry::getValue)
        .filter(value -> BrokerConfigs.table().get(key.name()).allows(value))
        .map(value -> Integer.parseInt(value.strip()))
        .findFirst();
  }

  /// The listeners that are exempt from the limits for the sake of other nodes: the controller
  /// listener, and the inter-broker listener if clients have another one.
  private SortedSet<String> forOtherNodes() {
    TreeSet<String> names = new TreeSet<>();
    network.controller().ifPresent(listener -> names.add(listener.name()));
    if (network.listeners().size() > 1) {
      names.add(network.interBroker());
    }
    return names;
  }
}
