package io.millrace.simulator;

import io.millrace.simulator.Network.Link;
import java.time.Duration;

/// Faults between nodes. All but [#reset] are silent: a connection over a cut link stalls, a new
/// one gets no response, and both resume when the link heals, as with TCP. Nodes are named as in
/// [Simulation#host]. A node can always reach itself.
public final class NetworkFaults {
  private final Network network;

  NetworkFaults(Network network) {
    this.network = network;
  }

  /// Drops everything between two nodes, in both directions.
  public void cut(String one, String other) {
    cutOneWay(one, other);
    cutOneWay(other, one);
  }

  /// Drops everything that `from` sends to `to`. The other direction works at first. But its bytes
  /// are never acknowledged, so it stops when the window is full.
  public void cutOneWay(String from, String to) {
    link(from, to).cut();
  }

  /// Whether everything that `from` sends to `to` is dropped.
  public boolean isCut(String from, String to) {
    return network.link(from, to).isCut();
  }

  /// Holds everything that is sent from now on until `duration` has passed. Then it arrives
  /// together.
  public void clog(String from, String to, Duration duration) {
    link(from, to).clog(duration.toNanos());
  }

  /// Delays everything that `from` sends to `to` by this time.
  public void delay(String from, String to, Duration extra) {
    link(from, to).delay(extra.toNanos());
  }

  /// Limits the bytes per second from `from` to `to`. The limit is at least 1.
  public void limit(String from, String to, long bytesPerSecond) {
    if (bytesPerSecond < 1) {
      throw new IllegalArgumentException(bytesPerSecond + " bytes per second: cut the link");
    }
    link(from, to).limit(bytesPerSecond);
  }

  /// Resets all connections between two nodes, like a router that has forgotten them. Returns their
  /// number.
  public int reset(String one, String other) {
    return net(one).resetConnectionsWith(net(other));
  }

  /// Heals the links between two nodes. Bytes that a cut held back arrive within two seconds.
  public void heal(String one, String other) {
    link(one, other).heal();
    link(other, one).heal();
  }

  /// Heals all links.
  public void healAll() {
    network.links().forEach(Link::heal);
  }

  private Link link(String from, String to) {
    if (from.equals(to)) {
      throw new IllegalArgumentException(from + " cannot be cut off from itself");
    }
    net(from);
    net(to);
    return network.link(from, to);
  }

  private SimulatedNet net(String host) {
    SimulatedNet found = network.find(host);
    if (found == null) {
      throw new IllegalArgumentException("there is no host " + host);
    }
    return found;
  }
}
