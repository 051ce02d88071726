package io.millrace.replication;

import java.time.Duration;
import java.util.function.LongSupplier;

/// The settings with which this broker fetches from leaders.
///
/// @param maxWait how long a leader waits for records (`replica.fetch.wait.max.ms`)
/// @param minBytes the record bytes that trigger a response (`replica.fetch.min.bytes`)
/// @param maxBytes the maximum record bytes in a response (`replica.fetch.response.max.bytes`)
/// @param partitionMaxBytes the maximum record bytes per partition (`replica.fetch.max.bytes`)
/// @param maxBackoff the maximum backoff before a retry (`replica.fetch.backoff.ms`); the first
///   backoffs are shorter
/// @param hasOneDirectory whether a fetcher may wait for an fsync. It serves all log directories,
///   so one that hangs would stop the others
public record FetcherOptions(
    Identity self,
    Duration maxWait,
    int minBytes,
    int maxBytes,
    int partitionMaxBytes,
    Duration maxBackoff,
    boolean hasOneDirectory) {
  /// How leaders recognize this broker.
  ///
  /// @param brokerId the id of this broker
  /// @param brokerEpoch the epoch of its registration, -1 before it has one
  /// @param incarnation the [FetchReader#fingerprint] of its process, -1 to send none
  public record Identity(int brokerId, LongSupplier brokerEpoch, long incarnation) {}
}
