package io.millrace.nodes;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// A cluster of nodes on this machine. Their ids begin with 1.
public final class LocalCluster implements AutoCloseable {
  private final List<NodeProcess> nodes;

  public LocalCluster(List<NodeProcess> nodes) {
    this.nodes = List.copyOf(nodes);
  }

  public List<NodeProcess> nodes() {
    return nodes;
  }

  public NodeProcess node(int id) {
    return nodes.get(id - 1);
  }

  private List<NodeAddress> addresses() {
    return nodes.stream().map(NodeProcess::address).toList();
  }

  /// The addresses for clients, beginning with that of the first node.
  public String bootstrap() {
    return NodeAddress.bootstrap(addresses());
  }

  /// The client addresses of all nodes except one.
  public String bootstrapWithout(int id) {
    return NodeAddress.bootstrap(addresses().stream().filter(node -> node.id() != id).toList());
  }

  /// The addresses of the nodes in the quorum.
  public String controllers() {
    return NodeAddress.controllers(addresses());
  }

  /// Starts all nodes at once and waits until each is ready.
  public void start() throws IOException, InterruptedException {
    for (NodeProcess node : nodes) {
      node.format();
    }
    launch();
    for (NodeProcess node : nodes) {
      node.awaitReady();
    }
  }

  /// Starts all nodes that are not running, without waiting until they are ready.
  public void launch() throws IOException {
    for (NodeProcess node : nodes) {
      node.launch();
    }
  }

  /// Sends SIGTERM to all running nodes at the same time, and waits until they exit. If a majority
  /// stopped first, the remaining nodes could not hand over their leadership. Returns the exit
  /// codes.
  public List<Integer> stop() throws IOException, InterruptedException {
    List<NodeProcess> running = nodes.stream().filter(NodeProcess::isRunning).toList();
    running.forEach(NodeProcess::askToStop);
    List<Integer> codes = new ArrayList<>();
    for (NodeProcess node : running) {
      codes.add(node.awaitStop());
    }
    return codes;
  }

  @Override
  public void close() {
    nodes.forEach(NodeProcess::close);
  }
}
