package io.millrace.listeners.net;

import io.millrace.config.Budgets;
import java.util.Optional;
import java.util.Set;

/// How many connections a node has resources for, whatever its settings allow.
///
/// @param count what the file descriptors allow
/// @param heapBytes the heap for connections
/// @param readBuffers how many the direct memory allows
/// @param encrypted the listeners with TLS, whose connections have buffers for whole records
/// @param interBroker the listener that other brokers connect to, in a cluster
public record ConnectionCapacity(
    int count,
    long heapBytes,
    int readBuffers,
    Set<String> encrypted,
    Optional<String> interBroker) {
  static final ConnectionCapacity UNLIMITED =
      new ConnectionCapacity(
          Integer.MAX_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE, Set.of(), Optional.empty());

  /// The heap that a connection of this listener takes.
  int bytesOf(String listener) {
    return encrypted.contains(listener) ? Budgets.TLS_CONNECTION_BYTES : Budgets.CONNECTION_BYTES;
  }
}
