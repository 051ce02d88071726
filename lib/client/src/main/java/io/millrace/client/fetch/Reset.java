package io.millrace.client.fetch;

/// Where to resume if an offset is unavailable, because none was committed or its record was
/// deleted (Kafka's `auto.offset.reset`).
public enum Reset {
  /// Resume at the earliest offset.
  START,
  /// Resume at the latest offset.
  END,
  /// Fail with an error.
  FAIL
}
