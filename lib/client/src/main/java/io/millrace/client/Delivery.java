package io.millrace.client;

import io.millrace.client.internal.work.HandlerCalls;

/// What a handler can ask about its own call.
public final class Delivery {
  private Delivery() {}

  /// The number of this attempt at the record or batch, from 1. It starts again at 1 when the
  /// partition goes to another member.
  ///
  /// @throws IllegalStateException on a thread that runs no handler
  public static int attempt() {
    int attempt = HandlerCalls.attempt();
    if (attempt == 0) {
      throw new IllegalStateException(
          "Delivery.attempt() is known only on the thread of a handler");
    }
    return attempt;
  }
}
