package io.millrace.client.internal.work;

import io.millrace.client.work.PartitionsHandler;

/// The application's rebalance callbacks.
public record RebalanceHandlers(
    PartitionsHandler assigned, PartitionsHandler revoked, PartitionsHandler lost) {
  public static final RebalanceHandlers NONE =
      new RebalanceHandlers(PartitionsHandler.NONE, PartitionsHandler.NONE, PartitionsHandler.NONE);
}
