package io.millrace.chaos.cluster;

import io.millrace.nodes.NodeAddress;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// A network namespace for each node. All are connected to one bridge, and so are the clients.
/// Needs root and iproute2. A machine can have several such networks: each has a bridge `mrcN` and
/// the addresses 10.91.N.*. The names of namespaces are shared even by processes that do not see
/// each other's bridges, so they contain the pid of their owner.
final class NamespaceNetwork implements Network {
  private static final int MAX_NETWORKS = 200;
  private static final int CLIENT_PORT = 9092;
  private static final int CONTROLLER_PORT = 9093;
  private static final long PID = ProcessHandle.current().pid();
  private static final Pattern NAMESPACE = Pattern.compile("(?m)^mrc[0-9]+-[0-9]+-([0-9]+)");
  private static final Pattern ALIAS = Pattern.compile("alias ([0-9]+)");

  private final int nodes;
  private final int number;
  private final String bridge;

  private NamespaceNetwork(int nodes, int number) {
    this.nodes = nodes;
    this.number = number;
    this.bridge = "mrc" + number;
  }

  /// Whether this user can create such a network on this machine.
  static boolean probeSupport() throws InterruptedException {
    String probe = "mrcprobe" + PID;
    Shell.attempt("ip", "netns", "del", probe);
    if (!Shell.succeeds("ip", "netns", "add", probe)) {
      return false;
    }
    boolean entered = Shell.succeeds("nsenter", "--net=/run/netns/" + probe, "true");
    Shell.attempt("ip", "netns", "del", probe);
    return entered;
  }

  static NamespaceNetwork create(int nodes) throws IOException, InterruptedException {
    removeAbandonedNamespaces();
    for (int number = 1; number <= MAX_NETWORKS; number++) {
      NamespaceNetwork network = new NamespaceNetwork(nodes, number);
      if (network.claim()) {
        network.build();
        return network;
      }
    }
    throw new IOException("all of mrc1 to mrc" + MAX_NETWORKS + " are taken: see ip link");
  }

  private static void removeAbandonedNamespaces() throws IOException, InterruptedException {
    Matcher space = NAMESPACE.matcher(Shell.run("ip", "netns", "list"));
    while (space.find()) {
      if (isDead(space.group(1))) {
        Shell.attempt("ip", "netns", "del", space.group());
      }
    }
  }

  private static boolean isDead(String pid) {
    return ProcessHandle.of(Long.parseLong(pid)).isEmpty();
  }

  /// Claims a bridge. Its alias is the pid of its owner; it is free if that process is dead.
  private boolean claim() throws IOException, InterruptedException {
    Matcher owner = ALIAS.matcher(Shell.attempt("ip", "link", "show", bridge).output());
    if (owner.find() && isDead(owner.group(1))) {
      Shell.attempt("ip", "link", "del", bridge);
    }
    if (!Shell.succeeds("ip", "link", "add", bridge, "type", "bridge")) {
      return false;
    }
    Shell.run("ip", "link", "set", bridge, "alias", Long.toString(PID));
    return true;
  }

  private void build() throws IOException, InterruptedException {
    Shell.run("ip", "addr", "add", "10.91." + number + ".254/24", "dev", bridge);
    Shell.run("ip", "link", "set", bridge, "up");
    for (int node = 1; node <= nodes; node++) {
      String space = space(node);
      // A process that was killed may have had the same bridge or the same pid.
      remove(node);
      Shell.run("ip", "netns", "add", space);
      Shell.run("ip", "link", "add", port(node), "type", "veth", "peer", "eth0", "netns", space);
      Shell.run("ip", "link", "set", port(node), "master", bridge, "up");
      Shell.run("ip", "-n", space, "addr", "add", host(node) + "/24", "dev", "eth0");
      Shell.run("ip", "-n", space, "link", "set", "eth0", "up");
      Shell.run("ip", "-n", space, "link", "set", "lo", "up");
    }
  }

  private String space(int node) {
    return port(node) + "-" + PID;
  }

  private String port(int node) {
    return bridge + "-" + node;
  }

  @Override
  public List<String> prefix(int node) {
    return List.of("nsenter", "--net=/run/netns/" + space(node));
  }

  private String host(int node) {
    return "10.91." + number + "." + node;
  }

  @Override
  public List<NodeAddress> nodes() {
    return IntStream.rangeClosed(1, nodes)
        .mapToObj(node -> new NodeAddress(node, host(node), CLIENT_PORT, CONTROLLER_PORT))
        .toList();
  }

  @Override
  public boolean hasFaults() {
    return true;
  }

  /// Detaches the port from the bridge, so packets are dropped silently.
  @Override
  public void isolate(int node) throws IOException, InterruptedException {
    Shell.run("ip", "link", "set", port(node), "nomaster");
  }

  /// Gives the sender a wrong MAC address for the receiver.
  @Override
  public void cut(int from, int to) throws IOException, InterruptedException {
    Shell.run(
        "ip",
        "-n",
        space(from),
        "neigh",
        "replace",
        host(to),
        "lladdr",
        "02:00:00:00:00:99",
        "dev",
        "eth0",
        "nud",
        "permanent");
  }

  @Override
  public void slow(int node) throws IOException, InterruptedException {
    Shell.run(
        "tc",
        "-n",
        space(node),
        "qdisc",
        "replace",
        "dev",
        "eth0",
        "root",
        "tbf",
        "rate",
        "1mbit",
        "burst",
        "10kb",
        "latency",
        "200ms");
  }

  @Override
  public void heal(int node) throws IOException, InterruptedException {
    Shell.run("ip", "link", "set", port(node), "master", bridge);
    for (int other = 1; other <= nodes; other++) {
      // Fails harmlessly if there is no entry.
      Shell.attempt("ip", "-n", space(node), "neigh", "del", host(other), "dev", "eth0");
    }
    Shell.attempt("tc", "-n", space(node), "qdisc", "del", "dev", "eth0", "root");
  }

  @Override
  public void close() {
    try {
      for (int node = 1; node <= nodes; node++) {
        remove(node);
      }
      Shell.attempt("ip", "link", "del", bridge);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void remove(int node) throws InterruptedException {
    Shell.attempt("ip", "link", "del", port(node));
    Shell.attempt("ip", "netns", "del", space(node));
  }
}
