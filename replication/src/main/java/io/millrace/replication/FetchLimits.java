package io.millrace.replication;

/// The limits of one fetch.
///
/// @param minBytes the bytes of records that are worth an answer before the time is up
/// @param maxBytes the most bytes of records for all partitions together, unless the first batch
///   alone is larger
/// @param onlyNews whether partitions without news are left out of the answer, as in an incremental
///   fetch
/// @param takesEmptyBatch whether a consumer gets the last batch of a log if that has no record and
///   none follows. It tells the consumer that it is at the end
public record FetchLimits(
    IsolationLevel isolation,
    int minBytes,
    int maxBytes,
    boolean onlyNews,
    boolean takesEmptyBatch) {
  public FetchLimits(IsolationLevel isolation, int minBytes, int maxBytes, boolean onlyNews) {
    this(isolation, minBytes, maxBytes, onlyNews, true);
  }
}
