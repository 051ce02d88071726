package io.millrace.config;

import io.millrace.host.Net.Endpoint;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.ConfigKey;
import io.millrace.metadata.config.InvalidConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads `listeners`, `advertised.listeners` and related settings.
///
/// A listener named in `controller.listener.names` is where other nodes, and tools, reach the
/// controller; at most one is used.
///
/// Only addresses that lead to this node are advertised. An empty host becomes the name of this
/// machine, as in Kafka. `0.0.0.0` is rejected where it would be advertised.
final class ListenerParser {
  private static final int MAX_PORT = 65_535;
  private static final ConfigKey<List<String>> LISTENERS = BrokerKeys.LISTENERS;
  private static final ConfigKey<List<String>> ADVERTISED = BrokerKeys.ADVERTISED_LISTENERS;

  private final ServerProperties properties;
  private final Machine machine;
  private final List<String> controllerNames;
  private final boolean isBroker;
  private final Optional<Endpoint> named;

  /// The parsed listeners: the clients', in the order of their names, and the controller's.
  record Parsed(List<Listener> clients, Optional<Listener> controller) {}

  /// @param named the address of this node's controller in the configured voters
  ListenerParser(
      ServerProperties properties, Machine machine, boolean isBroker, Optional<Endpoint> named) {
    this.isBroker = isBroker;
    this.properties = properties;
    this.machine = machine;
    this.named = named;
    this.controllerNames = controllerNames(properties);
  }

  static List<String> controllerNames(ServerProperties properties) {
    List<String> names = new ArrayList<>();
    for (String name : properties.config().get(BrokerKeys.CONTROLLER_LISTENER_NAMES)) {
      names.add(name.toUpperCase(Locale.ROOT));
    }
    return names;
  }

  Parsed parse() {
    SortedMap<String, Endpoint> binds = parse(LISTENERS);
    SortedMap<String, Endpoint> advertised = parse(ADVERTISED);
    for (String name : advertised.keySet()) {
      if (!binds.containsKey(name)) {
        throw properties.invalidValue(
            ADVERTISED, "names listener " + name + ", which setting listeners does not have");
      }
    }
    List<Listener> clients = new ArrayList<>();
    Optional<Listener> controller = Optional.empty();
    int first = Integer.MAX_VALUE;
    for (Map.Entry<String, Endpoint> bind : binds.entrySet()) {
      Listener listener = listener(bind.getKey(), bind.getValue(), advertised);
      int index = controllerNames.indexOf(listener.name());
      if (index < 0) {
        clients.add(listener);
      } else if (index < first) {
        first = index;
        controller = Optional.of(listener);
      }
    }
    if (isBroker && clients.isEmpty()) {
      throw properties.invalidValue(LISTENERS, "has no address for clients");
    }
    return new Parsed(List.copyOf(clients), controller);
  }

  private Listener listener(String name, Endpoint bind, SortedMap<String, Endpoint> advertised) {
    boolean isController = controllerNames.contains(name);
    Endpoint told =
        advertised.containsKey(name)
            ? reachable(advertised.get(name))
            : advertisedFor(bind, isController, !advertised.isEmpty());
    return new Listener(name, bind, told, security(name, isController));
  }

  private ListenerSecurity security(String name, boolean isController) {
    return new SecurityParser(properties)
        .ofOwn(
            name,
            new ProtocolMap(properties, controllerNames).of(name, LISTENERS),
            isController
                ? BrokerKeys.SASL_MECHANISM_CONTROLLER_PROTOCOL
                : BrokerKeys.SASL_MECHANISM_INTER_BROKER_PROTOCOL);
  }

  /// The address from `advertised.listeners`, with the host filled in.
  private Endpoint reachable(Endpoint advertised) {
    if (isEveryAddress(advertised.host())) {
      throw properties.invalidValue(
          ADVERTISED,
          "has %s, which stands for all addresses of a machine: clients would look for the broker on"
                  .formatted(advertised.host())
              + " their own. Name the host that they should use, or none (as in"
              + " PLAINTEXT://:9092) for the name of this machine");
    }
    return advertised.host().isEmpty() ? onThisMachine(advertised) : advertised;
  }

  /// The advertised address of a listener that is missing from `advertised.listeners`.
  private Endpoint advertisedFor(Endpoint bind, boolean isController, boolean areOthersNamed) {
    boolean isEverywhere = isEveryAddress(bind.host());
    if (!isEverywhere && !bind.host().isEmpty()) {
      return bind;
    }
    if (isController) {
      // Clients never see it, and other nodes take its address from the voters.
      return named.orElseGet(() -> onThisMachine(bind));
    }
    if (isEverywhere && !areOthersNamed) {
      throw properties.invalidValue(
          LISTENERS,
          "is not an address that clients can connect to. Set advertised.listeners to the one"
              + " they should use");
    }
    return onThisMachine(bind);
  }

  private Endpoint onThisMachine(Endpoint address) {
    return new Endpoint(machine.hostName().get(), address.port());
  }

  private static boolean isEveryAddress(String host) {
    return host.equals("0.0.0.0") || host.equals("::") || host.equals("0:0:0:0:0:0:0:0");
  }

  /// Reads a list of `name://host:port`. Ordered by name.
  private SortedMap<String, Endpoint> parse(ConfigKey<List<String>> setting) {
    TreeMap<String, Endpoint> endpoints = new TreeMap<>();
    for (String text : properties.config().get(setting)) {
      int colon = text.indexOf("://");
      if (colon <= 0) {
        throw properties.invalidValue(
            setting, "must be addresses as PLAINTEXT://host:port, separated by commas");
      }
      String name = text.substring(0, colon).toUpperCase(Locale.ROOT);
      Endpoint endpoint = parseAddress(setting, text.substring(colon + 3));
      if (endpoints.put(name, endpoint) != null) {
        throw properties.invalidValue(setting, "has two addresses named " + name);
      }
    }
    return endpoints;
  }

  private Endpoint parseAddress(ConfigKey<?> setting, String address) {
    return address(properties, setting, address);
  }

  /// Reads a `host:port` from the value of `setting`.
  static Endpoint address(ServerProperties properties, ConfigKey<?> setting, String address) {
    int colon = address.lastIndexOf(':');
    String host = colon < 0 ? address : address.substring(0, colon);
    if (host.startsWith("[") && host.endsWith("]")) {
      host = host.substring(1, host.length() - 1);
    }
    int port = -1;
    try {
      port = Integer.parseInt(address.substring(colon + 1));
    } catch (NumberFormatException e) {
      throw badPort(properties, setting, address);
    }
    if (colon < 0 || port < 0 || port > MAX_PORT) {
      throw badPort(properties, setting, address);
    }
    return new Endpoint(host, port);
  }

  private static InvalidConfigException badPort(
      ServerProperties properties, ConfigKey<?> setting, String address) {
    return properties.invalidValue(
        setting,
        "must end in a port from 0 (any free one) to " + MAX_PORT + ", but has '" + address + "'");
  }
}
