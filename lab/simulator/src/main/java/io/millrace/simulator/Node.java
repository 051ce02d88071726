package io.millrace.simulator;

import io.millrace.host.Host;

/// A node as its tasks, timers, disk and network see it.
interface Node extends Host {
  /// The node's name, which is also its host name in the network.
  String name();

  boolean isUp();

  /// Whether its tasks and timers are suspended.
  boolean isPaused();

  /// Handles an exception that escaped a task. Returns false if the run must fail.
  boolean endsBy(Throwable failure);
}
