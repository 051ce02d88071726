package io.millrace.replication;

/// The offset from which a client fetches a partition, and how much it wants.
///
/// @param maxBytes limits the record bytes of this partition, unless the first batch alone is
///   larger
/// @param currentLeaderEpoch the leader epoch that the client knows, -1 if none (KIP-320)
/// @param lastFetchedEpoch the leader epoch of the record before `fetchOffset`, -1 if unknown
///   (KIP-595)
/// @param logStartOffset the log start offset of a fetching replica, -1 for consumers
/// @param windowBytes positive if a follower only reports its progress in a stream: see
///   [StreamWindow]
public record FetchPosition(
    long fetchOffset,
    int maxBytes,
    int currentLeaderEpoch,
    int lastFetchedEpoch,
    long logStartOffset,
    long windowBytes) {
  /// The position from which a follower wants to read.
  public FetchPosition(
      long fetchOffset,
      int maxBytes,
      int currentLeaderEpoch,
      int lastFetchedEpoch,
      long logStartOffset) {
    this(fetchOffset, maxBytes, currentLeaderEpoch, lastFetchedEpoch, logStartOffset, 0);
  }

  /// The position of a consumer.
  public FetchPosition(
      long fetchOffset, int maxBytes, int currentLeaderEpoch, int lastFetchedEpoch) {
    this(fetchOffset, maxBytes, currentLeaderEpoch, lastFetchedEpoch, -1);
  }

  /// Where a stream continues after a response. Its records came from this log, so no epoch has to
  /// be compared.
  FetchPosition advancedTo(long offset) {
    return new FetchPosition(offset, maxBytes, currentLeaderEpoch, -1, logStartOffset);
  }

  FetchPosition withMaxBytes(int bytes) {
    return bytes == maxBytes
        ? this
        : new FetchPosition(
            fetchOffset, bytes, currentLeaderEpoch, lastFetchedEpoch, logStartOffset);
  }

  FetchPosition withLogStartOffset(long offset) {
    return new FetchPosition(fetchOffset, maxBytes, currentLeaderEpoch, lastFetchedEpoch, offset);
  }
}
