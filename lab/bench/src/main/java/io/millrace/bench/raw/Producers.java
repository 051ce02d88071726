package io.millrace.bench.raw;

/// The producers of a [RawLoad] and the requests that they send.
///
/// @param count the number of producers; each has a connection to every leader
/// @param partitionsPerRequest the batches in a request, fewer if a node leads fewer partitions
/// @param requestsPerSecond the rate of all producers together, or 0 for as fast as possible
public record Producers(
    int count,
    int partitionsPerRequest,
    int recordsPerBatch,
    int recordBytes,
    int requestsPerSecond) {
  public boolean hasRate() {
    return requestsPerSecond > 0;
  }
}
