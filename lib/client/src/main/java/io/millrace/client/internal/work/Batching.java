package io.millrace.client.internal.work;

import java.time.Duration;

/// The batch limits and the batch handler.
///
/// @param maxWait how long an incomplete batch waits for more records
public record Batching(int maxRecords, Duration maxWait, RecordsHandler handler) {
  public Batching {
    if (maxRecords < 1 || maxWait.isNegative()) {
      throw new IllegalArgumentException(
          "a batch needs maxRecords of at least 1 and no negative maxWait, not %d and %s"
              .formatted(maxRecords, maxWait));
    }
  }
}
