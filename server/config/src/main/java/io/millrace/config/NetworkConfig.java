package io.millrace.config;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;

/// Where and how the node listens.
///
/// @param listeners the client listeners, sorted by name; at least one on a broker
/// @param controller where other nodes reach the controller of this one, if they do
/// @param interBroker `inter.broker.listener.name`: the listener that brokers use among themselves
/// @param nodes how this node connects to others
/// @param web where metrics and health checks are served over HTTP; none if empty
/// @param providers for placeholders in the stores that are set while the node runs
public record NetworkConfig(
    List<Listener> listeners,
    Optional<Listener> controller,
    String interBroker,
    Nodes nodes,
    Connections connections,
    Requests requests,
    List<Listener> web,
    ConfigProviders providers) {

  private static final String PLAINTEXT = "PLAINTEXT";

  /// Enough for the first requests of a client, including the names in them.
  private static final int MIN_REQUEST_BYTES = 1024;

  /// Another node's response may be this large, however small the limit for client requests is.
  private static final int MIN_RESPONSE_BYTES = 100 << 20;

  public NetworkConfig {
    listeners = List.copyOf(listeners);
    web = List.copyOf(web);
  }

  /// The settings for connections from this node to other nodes.
  ///
  /// @param brokers at the listener that brokers use among themselves
  /// @param controllers at the controller listener
  /// @param maxResponseBytes the largest response that is read
  public record Nodes(
      ListenerSecurity brokers, ListenerSecurity controllers, int maxResponseBytes) {}

  /// Connection limits.
  ///
  /// @param maxIdleMs `connections.max.idle.ms`: a connection is closed after this long without a
  ///   request; negative means never
  /// @param ofListeners per-listener settings, `listener.name.<listener>.max.connections`
  public record Connections(long maxIdleMs, SortedMap<String, String> ofListeners) {}

  /// Request limits.
  ///
  /// @param maxBytes `socket.request.max.bytes`: a connection that announces a larger request is
  ///   closed
  /// @param queuedMaxBytes `queued.max.request.bytes`: the total of all requests in memory; reading
  ///   pauses while it is used up. At least `maxBytes`
  public record Requests(int maxBytes, long queuedMaxBytes) {}

  static NetworkConfig of(ServerProperties properties, NodeConfig node, Machine machine) {
    Config config = properties.config();
    ListenerParser.Parsed listeners =
        new ListenerParser(
                properties, machine, node.isBroker(), QuorumConfig.named(properties, node.id()))
            .parse();
    String interBroker = interBroker(properties, listeners.clients());
    return new NetworkConfig(
        listeners.clients(),
        listeners.controller(),
        interBroker,
        nodes(properties, listeners, interBroker),
        new Connections(config.get(BrokerKeys.CONNECTIONS_MAX_IDLE_MS), properties.ofListeners()),
        requests(properties, machine),
        WebListeners.parse(properties),
        properties.providers());
  }

  private static Nodes nodes(
      ServerProperties properties, ListenerParser.Parsed listeners, String interBroker) {
    ListenerSecurity brokers = ListenerSecurity.NONE;
    for (Listener listener : listeners.clients()) {
      if (listener.name().equals(interBroker)) {
        brokers = listener.security();
      }
    }
    ListenerSecurity controllers =
        listeners.controller().isPresent()
            ? listeners.controller().get().security()
            : ofOtherControllers(properties);
    return new Nodes(brokers, controllers, maxResponseBytes(properties.config()));
  }

  private static ListenerSecurity ofOtherControllers(ServerProperties properties) {
    List<String> names = ListenerParser.controllerNames(properties);
    return new SecurityParser(properties)
        .ofOthers(
            names.getFirst(),
            new ProtocolMap(properties, names)
                .of(names.getFirst(), BrokerKeys.CONTROLLER_LISTENER_NAMES),
            BrokerKeys.SASL_MECHANISM_CONTROLLER_PROTOCOL);
  }

  /// A follower gets as many bytes as it asks for, or one larger batch, whose size the request
  /// limit bounds.
  private static int maxResponseBytes(Config config) {
    long request = Math.max(config.get(BrokerKeys.SOCKET_REQUEST_MAX_BYTES), MIN_RESPONSE_BYTES);
    return (int)
        Math.min(
            config.get(BrokerKeys.REPLICA_FETCH_RESPONSE_MAX_BYTES) + request, Integer.MAX_VALUE);
  }

  /// Returns the inter-broker listener configured by name or protocol; otherwise PLAINTEXT, or the
  /// first listener if none has that name. Empty for a controller-only node without the setting:
  /// the brokers may use any.
  private static String interBroker(ServerProperties properties, List<Listener> listeners) {
    ConfigKey<String> setting = BrokerKeys.INTER_BROKER_LISTENER_NAME;
    ConfigKey<String> byProtocol = BrokerKeys.SECURITY_INTER_BROKER_PROTOCOL;
    List<String> names = new ArrayList<>();
    for (Listener listener : listeners) {
      names.add(listener.name());
    }
    Optional<String> given =
        properties.config().find(setting).map(name -> name.toUpperCase(Locale.ROOT));
    if (given.isPresent() && !names.isEmpty() && !names.contains(given.get())) {
      throw properties.invalidValue(setting, "is none of the listeners " + names);
    }
    if (given.isEmpty() && properties.isSet(byProtocol) && !names.isEmpty()) {
      String wanted = properties.config().get(byProtocol);
      return listeners.stream()
          .filter(listener -> listener.security().protocol().name().equals(wanted))
          .findFirst()
          .orElseThrow(
              () -> properties.invalidValue(byProtocol, "is the protocol of none of " + names))
          .name();
    }
    if (names.isEmpty()) {
      return given.orElse("");
    }
    return given.orElse(names.contains(PLAINTEXT) ? PLAINTEXT : names.getFirst());
  }

  private static Requests requests(ServerProperties properties, Machine machine) {
    int maxBytes = properties.config().get(BrokerKeys.SOCKET_REQUEST_MAX_BYTES);
    if (maxBytes < MIN_REQUEST_BYTES) {
      throw properties.invalidValue(
          BrokerKeys.SOCKET_REQUEST_MAX_BYTES,
          "must be at least " + MIN_REQUEST_BYTES + ": nobody could connect");
    }
    long queued = properties.config().get(BrokerKeys.QUEUED_MAX_REQUEST_BYTES);
    if (queued <= 0) {
      return new Requests(maxBytes, Math.max(maxBytes, machine.bufferBytes() / 2));
    }
    if (queued < maxBytes) {
      throw properties.invalidValue(
          BrokerKeys.QUEUED_MAX_REQUEST_BYTES,
          "must be at least socket.request.max.bytes (" + maxBytes + "), or -1");
    }
    return new Requests(maxBytes, queued);
  }
}
