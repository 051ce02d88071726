package io.millrace.metadata.controller;

import io.millrace.metadata.Broker;

/// A port that finds out whether the process of a broker is gone.
@FunctionalInterface
public interface LivenessProbe {
  /// Whether the broker refused a connection, which means that no process listens there any more.
  /// False in all other cases, including a timeout. Returns within about a second.
  boolean probeGone(Broker broker) throws InterruptedException;
}
