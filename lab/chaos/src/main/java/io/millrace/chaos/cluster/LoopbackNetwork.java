package io.millrace.chaos.cluster;

import io.millrace.nodes.NodeAddress;
import java.util.List;

/// All nodes on 127.0.0.1, where links cannot be cut. For users without root.
final class LoopbackNetwork implements Network {
  private final List<NodeAddress> nodes;

  LoopbackNetwork(int nodes) {
    this.nodes = NodeAddress.free(nodes);
  }

  @Override
  public List<String> prefix(int node) {
    return List.of();
  }

  @Override
  public List<NodeAddress> nodes() {
    return nodes;
  }

  @Override
  public boolean hasFaults() {
    return false;
  }

  @Override
  public void isolate(int node) {
    throw noFaults();
  }

  @Override
  public void cut(int from, int to) {
    throw noFaults();
  }

  @Override
  public void slow(int node) {
    throw noFaults();
  }

  private static IllegalStateException noFaults() {
    return new IllegalStateException("the loopback network has no faults");
  }

  @Override
  public void heal(int node) {}

  @Override
  public void close() {}
}
