package io.millrace.config;

import io.millrace.host.Net.Endpoint;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.ConfigKey;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.Uuid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The metadata quorum.
///
/// @param membership this node's role in the quorum
/// @param self this node as the others know it, if it has a listener for them
/// @param voters `controller.quorum.voters`, ordered by id; this node if it is controller-only and
///   knows of no other; else empty
/// @param bootstrap `controller.quorum.bootstrap.servers`, or else the addresses of the voters:
///   where a non-voter looks for the quorum
/// @param electionTimeout `controller.quorum.election.timeout.ms`: how long voters wait for a
///   silent leader before they elect another
public record QuorumConfig(
    Membership membership,
    Optional<Quorum.Voter> self,
    List<Quorum.Voter> voters,
    List<Endpoint> bootstrap,
    Duration electionTimeout) {
  private static final ConfigKey<List<String>> VOTERS = BrokerKeys.CONTROLLER_QUORUM_VOTERS;
  private static final ConfigKey<List<String>> BOOTSTRAP =
      BrokerKeys.CONTROLLER_QUORUM_BOOTSTRAP_SERVERS;

  /// A node's role in the quorum.
  public enum Membership {
    /// A single node, which keeps the metadata in a local file.
    ALONE,
    /// One of the initial voters.
    VOTER,
    /// Waits to be added as a voter.
    CANDIDATE,
    /// Only follows the metadata log.
    OBSERVER
  }

  /// Whether a node without metadata starts with an empty log instead of waiting for other nodes.
  public boolean beginsAlone() {
    return membership == Membership.ALONE || (membership == Membership.VOTER && voters.size() == 1);
  }

  static QuorumConfig of(
      ServerProperties properties, NodeConfig node, NetworkConfig network, Machine machine) {
    Config config = properties.config();
    List<Quorum.Voter> voters = voters(properties);
    List<Endpoint> bootstrap = new ArrayList<>();
    for (String text : config.get(BOOTSTRAP)) {
      bootstrap.add(ListenerParser.address(properties, BOOTSTRAP, text));
    }
    if (voters.isEmpty() && !node.isBroker() && isForNobodyElse(bootstrap, network, machine)) {
      // Brokers will follow it, so it starts as the only voter, with a reachable address.
      voters = self(node, network, voters).stream().toList();
    }
    if (bootstrap.isEmpty()) {
      for (Quorum.Voter voter : voters) {
        bootstrap.add(new Endpoint(voter.host(), voter.port()));
      }
    }
    Membership membership = membership(properties, node, network, voters, bootstrap, machine);
    boolean needsListener =
        membership == Membership.VOTER || membership == Membership.CANDIDATE || !node.isBroker();
    if (needsListener && network.controller().isEmpty()) {
      throw properties.invalidValue(
          BrokerKeys.LISTENERS,
          "has no address for controller.listener.names: a node that keeps the metadata with"
              + " others needs one, as in CONTROLLER://host:9093");
    }
    if (config.get(BrokerKeys.ADVERTISED_PER_CONNECTION) && membership != Membership.ALONE) {
      throw properties.invalidValue(
          BrokerKeys.ADVERTISED_PER_CONNECTION,
          "works for a single node only: the nodes of a cluster need advertised.listeners");
    }
    if (node.isBroker() && membership != Membership.ALONE) {
      checkReachable(properties, network, bootstrap, machine);
    }
    return new QuorumConfig(
        membership,
        self(node, network, voters),
        voters,
        List.copyOf(bootstrap),
        config.get(BrokerKeys.CONTROLLER_QUORUM_ELECTION_TIMEOUT_MS));
  }

  /// The address that brokers connect to may be a tunnel; the bind address is not.
  private static void checkReachable(
      ServerProperties properties,
      NetworkConfig network,
      List<Endpoint> controllers,
      Machine machine) {
    boolean isBoundHere =
        network.listeners().stream()
            .filter(listener -> listener.name().equals(network.interBroker()))
            .anyMatch(Listener::isLoopback);
    if (isBoundHere
        && controllers.stream()
            .map(Endpoint::host)
            .noneMatch(host -> Listener.isLoopback(host) || machine.isHere().test(host))) {
      throw properties.invalidValue(
          BrokerKeys.LISTENERS,
          "can be reached from this machine only, but the controllers are on others: name an"
              + " address that other brokers and clients can use");
    }
  }

  private static Membership membership(
      ServerProperties properties,
      NodeConfig node,
      NetworkConfig network,
      List<Quorum.Voter> voters,
      List<Endpoint> bootstrap,
      Machine machine) {
    boolean isNamed = find(voters, node.id()).isPresent();
    if (!node.isController()) {
      if (bootstrap.isEmpty()) {
        throw properties.invalidValue(
            BrokerKeys.PROCESS_ROLES,
            "makes this node a broker only: set "
                + BOOTSTRAP
                + " or "
                + VOTERS
                + " to where the controllers are");
      }
      if (isNamed) {
        throw properties.invalidValue(
            VOTERS,
            "names this node (" + node.id() + "), but process.roles does not include controller");
      }
      return Membership.OBSERVER;
    }
    if (!voters.isEmpty()) {
      checkAddress(properties, node, network, voters);
      if (!isNamed) {
        throw properties.invalidValue(VOTERS, "does not name this node (" + node.id() + ")");
      }
      return Membership.VOTER;
    }
    return isForNobodyElse(bootstrap, network, machine) ? Membership.ALONE : Membership.CANDIDATE;
  }

  /// A file that was copied from another node may still have that node's id.
  private static void checkAddress(
      ServerProperties properties,
      NodeConfig node,
      NetworkConfig network,
      List<Quorum.Voter> voters) {
    Optional<Endpoint> own = network.controller().map(Listener::advertised);
    for (Quorum.Voter voter : voters) {
      boolean isHere = own.filter(new Endpoint(voter.host(), voter.port())::equals).isPresent();
      if (isHere && voter.nodeId() != node.id()) {
        throw properties.invalidValue(
            VOTERS,
            "says that node %d is at the address of this one, whose node.id is %d"
                .formatted(voter.nodeId(), node.id()));
      }
    }
  }

  private static boolean isForNobodyElse(
      List<Endpoint> bootstrap, NetworkConfig network, Machine machine) {
    return bootstrap.isEmpty()
        || (bootstrap.size() == 1 && isOwn(bootstrap.getFirst(), network, machine));
  }

  /// Returns this node as the configured voters list it. A node that joins later advertises its own
  /// address.
  private static Optional<Quorum.Voter> self(
      NodeConfig node, NetworkConfig network, List<Quorum.Voter> voters) {
    Optional<Quorum.Voter> named = find(voters, node.id());
    return named.isEmpty() && network.controller().isPresent()
        ? Optional.of(voter(node.id(), network.controller().get()))
        : named;
  }

  private static Optional<Quorum.Voter> find(List<Quorum.Voter> voters, int nodeId) {
    for (Quorum.Voter voter : voters) {
      if (voter.nodeId() == nodeId) {
        return Optional.of(voter);
      }
    }
    return Optional.empty();
  }

  private static Quorum.Voter voter(int id, Listener listener) {
    Endpoint address = listener.advertised();
    return new Quorum.Voter(id, Uuid.ZERO, listener.name(), address.host(), address.port());
  }

  /// Kafka's sample files name the node's own controller listener, or one that does not exist.
  private static boolean isOwn(Endpoint address, NetworkConfig network, Machine machine) {
    boolean isHere = Listener.isLoopback(address.host()) || machine.isHere().test(address.host());
    return network
        .controller()
        .map(
            listener ->
                listener.bind().port() == address.port()
                    && (isHere || address.host().equals(listener.advertised().host())))
        .orElse(isHere);
  }

  /// The address of a node in the configured voters.
  static Optional<Endpoint> named(ServerProperties properties, int nodeId) {
    return find(voters(properties), nodeId).map(voter -> new Endpoint(voter.host(), voter.port()));
  }

  private static List<Quorum.Voter> voters(ServerProperties properties) {
    String listener = ListenerParser.controllerNames(properties).getFirst();
    List<Quorum.Voter> voters = new ArrayList<>();
    for (String text : properties.config().get(VOTERS)) {
      int at = text.indexOf('@');
      int id = -1;
      try {
        id = Integer.parseInt(text.substring(0, Math.max(0, at)));
      } catch (NumberFormatException e) {
        throw malformed(properties);
      }
      if (id < 0) {
        throw malformed(properties);
      }
      Endpoint address = ListenerParser.address(properties, VOTERS, text.substring(at + 1));
      if (find(voters, id).isPresent()) {
        throw properties.invalidValue(VOTERS, "names node " + id + " twice");
      }
      voters.add(new Quorum.Voter(id, Uuid.ZERO, listener, address.host(), address.port()));
    }
    if (voters.size() > 1) {
      voters.sort(Comparator.comparingInt(Quorum.Voter::nodeId));
    }
    return List.copyOf(voters);
  }

  private static RuntimeException malformed(ServerProperties properties) {
    return properties.invalidValue(
        VOTERS, "must be voters as 1@host:9093, separated by commas, with ids from 0 on");
  }
}
