package io.millrace.bench.raw;

import io.millrace.protocol.record.Compression;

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
    int requestsPerSecond,
    Compression compression) {
  /// Producers that do not compress.
  public Producers(
      int count,
      int partitionsPerRequest,
      int recordsPerBatch,
      int recordBytes,
      int requestsPerSecond) {
    this(
        count,
        partitionsPerRequest,
        recordsPerBatch,
        recordBytes,
        requestsPerSecond,
        Compression.NONE);
  }

  /// The bytes of values per second. Only if [#hasRate].
  public long bytesPerSecond() {
    return (long) requestsPerSecond * partitionsPerRequest * recordsPerBatch * recordBytes;
  }

  boolean isCompressed() {
    return compression != Compression.NONE;
  }

  /// Whether each batch tells its readers when it was due: see [BatchLayout#DUE_TIME_FROM_END].
  boolean hasDueTimes() {
    return hasRate() && !isCompressed() && recordBytes >= Long.BYTES;
  }

  public boolean hasRate() {
    return requestsPerSecond > 0;
  }
}
