package io.millrace.listeners.net;

import io.millrace.config.Budgets;
import java.util.Set;

/// How many connections a node has resources for, whatever its settings allow.
///
/// @param count what the file descriptors allow
/// @param heapBytes the heap for connections
/// @param encrypted the listeners with TLS, whose connections have buffers for whole records
public record ConnectionCapacity(int count, long heapBytes, Set<String> encrypted) {
  static final ConnectionCapacity UNLIMITED =
      new ConnectionCapacity(Integer.MAX_VALUE, Long.MAX_VALUE, Set.of());

  /// The heap that a connection of this listener takes.
  int bytesOf(String listener) {
    return encrypted.contains(listener) ? Budgets.TLS_CONNECTION_BYTES : Budgets.CONNECTION_BYTES;
  }
}
