package io.millrace.replication;

/// The offset from which a client fetches a partition, and how much it wants.
///
/// @param maxBytes limits the record bytes of this partition, unless the first batch alone is
///   larger
/// @param currentLeaderEpoch the leader epoch that the client knows, -1 if none (KIP-320)
/// @param lastFetchedEpoch the leader epoch of the record before `fetchOffset`, -1 if unknown
///   (KIP-595)
/// @param logStartOffset the log start offset of a fetching replica, -1 for consumers
public record FetchPosition(
    long fetchOffset,
    int maxBytes,
    int currentLeaderEpoch,
    int lastFetchedEpoch,
    long logStartOffset) {

  /// The position of a consumer.
  public FetchPosition(
      long fetchOffset, int maxBytes, int currentLeaderEpoch, int lastFetchedEpoch) {
    this(fetchOffset, maxBytes, currentLeaderEpoch, lastFetchedEpoch, -1);
  }
}
