package io.millrace.replication;

/// The limits of one fetch.
///
/// @param minBytes the fetch is answered as soon as this many record bytes are available
/// @param maxBytes the maximum record bytes across all partitions, unless the first batch alone is
///   larger
/// @param onlyChanged whether unchanged partitions are omitted from the response, as in an
///   incremental fetch
/// @param takesEmptyBatch whether a consumer gets the last batch of a log if it is empty and no
///   record follows. This shows the consumer that it has reached the end
public record FetchLimits(
    IsolationLevel isolation,
    int minBytes,
    int maxBytes,
    boolean onlyChanged,
    boolean takesEmptyBatch) {
  public FetchLimits(IsolationLevel isolation, int minBytes, int maxBytes, boolean onlyChanged) {
    this(isolation, minBytes, maxBytes, onlyChanged, true);
  }
}
