package io.millrace.nodes;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The addresses of a node.
///
/// @param id the node id, at least 1
/// @param port the port for clients
/// @param controllerPort the port for the quorum
public record NodeAddress(int id, String host, int port, int controllerPort) {
  /// Addresses on free ports of this machine, for nodes with ids from 1 on.
  public static List<NodeAddress> free(int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(id -> new NodeAddress(id, "127.0.0.1", FreePorts.next(), FreePorts.next()))
        .toList();
  }

  /// The address for clients.
  public String bootstrap() {
    return host + ":" + port;
  }

  /// The address for the quorum.
  public String controller() {
    return host + ":" + controllerPort;
  }

  /// The setting `listeners` of a node that is broker and controller.
  public String listeners() {
    return "PLAINTEXT://%s,CONTROLLER://%s".formatted(bootstrap(), controller());
  }

  /// The value of `bootstrap.servers` for clients of these nodes.
  public static String bootstrap(List<NodeAddress> nodes) {
    return nodes.stream().map(NodeAddress::bootstrap).collect(Collectors.joining(","));
  }

  /// The value of `controller.quorum.bootstrap.servers`.
  public static String controllers(List<NodeAddress> nodes) {
    return nodes.stream().map(NodeAddress::controller).collect(Collectors.joining(","));
  }

  /// The value of `controller.quorum.voters`.
  public static String voters(List<NodeAddress> nodes) {
    return nodes.stream()
        .map(node -> node.id + "@" + node.controller())
        .collect(Collectors.joining(","));
  }

  /// The settings of this node in a cluster in which every node is broker and controller. With at
  /// least three nodes, topics have three replicas, of which two have to be in sync.
  ///
  /// The id comes first, so that other settings follow it: operators and scripts find a node in a
  /// process list by `node.id=1` and a space.
  public Map<String, String> settings(List<NodeAddress> cluster) {
    var settings = new LinkedHashMap<String, String>();
    settings.put("node.id", Integer.toString(id));
    settings.put("controller.quorum.voters", voters(cluster));
    settings.put("listeners", listeners());
    settings.put("default.replication.factor", Integer.toString(Math.min(3, cluster.size())));
    settings.put("min.insync.replicas", cluster.size() >= 3 ? "2" : "1");
    return settings;
  }
}
