package io.millrace.client;

import io.millrace.client.internal.work.CallMonitor;

/// Gives a handler information about the current call.
public final class Delivery {
  private Delivery() {}

  /// Returns the number of the current attempt at the record or batch, starting at 1. In a consumer
  /// group, the count restarts when the partition moves to another member. In a queue it is the
  /// delivery count, which the cluster keeps.
  ///
  /// @throws IllegalStateException if the calling thread is not running a handler
  public static int attempt() {
    int attempt = CallMonitor.attempt();
    if (attempt == 0) {
      throw new IllegalStateException(
          "Delivery.attempt() can only be called on a handler's thread");
    }
    return attempt;
  }
}
