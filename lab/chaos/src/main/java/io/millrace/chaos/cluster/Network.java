package io.millrace.chaos.cluster;

import io.millrace.nodes.NodeAddress;
import java.io.IOException;
import java.util.List;

/// The network between the nodes and the clients. Nodes are numbered from 1.
public interface Network extends AutoCloseable {
  /// The command prefix with which a node must be started.
  List<String> prefix(int node);

  /// The addresses of the nodes for clients and for each other.
  List<NodeAddress> nodes();

  /// Whether links can be cut and slowed down. Otherwise the next three methods do not work.
  boolean hasFaults();

  /// Cuts a node off from the other nodes and from the clients.
  void isolate(int node) throws IOException, InterruptedException;

  /// Silently drops everything that one node sends to another. The other direction stays open.
  void cut(int from, int to) throws IOException, InterruptedException;

  /// Limits what a node sends to about 1 Mbit/s, which also adds delay.
  void slow(int node) throws IOException, InterruptedException;

  /// Heals all network faults that originate at this node.
  void heal(int node) throws IOException, InterruptedException;

  @Override
  void close();
}
