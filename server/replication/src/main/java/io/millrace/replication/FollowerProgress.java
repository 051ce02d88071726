package io.millrace.replication;

/// A follower's replication progress, as reported by its fetches. Guarded by the lock of the
/// [LedPartition].
final class FollowerProgress {
  /// The follower has not fetched since this leader epoch began.
  static final long UNKNOWN = -1;

  final int brokerId;

  /// The [FetchReader#incarnation] of the last fetch that counted.
  long incarnation = -1;

  private long endOffset = UNKNOWN;
  private long startOffset;
  private long brokerEpoch = -1;

  /// The follower has all records that the leader had at this time.
  private long caughtUpNanos;

  /// An end of the leader's log that the follower has yet to reach, and its time. Producers may
  /// keep more in flight than a response holds, so that a healthy follower is never near the end.
  private long targetOffset = UNKNOWN;

  private long targetNanos;

  /// The follower has been within a response of the end, as of `nearEndNanos`.
  private boolean wasNearEnd;

  private long nearEndNanos;

  private long fetchedNanos;
  private long leaderEndWhenFetched;
  private boolean keepsUp;

  /// A follower that counts as caught up at `caughtUpNanos`.
  FollowerProgress(int brokerId, long caughtUpNanos) {
    this.brokerId = brokerId;
    this.caughtUpNanos = caughtUpNanos;
    this.fetchedNanos = caughtUpNanos;
    this.targetNanos = caughtUpNanos;
    this.leaderEndWhenFetched = Long.MAX_VALUE;
  }

  /// The offset that the follower fetches next. It has all records below, and has flushed them if
  /// the topic requires that.
  long endOffset() {
    return endOffset;
  }

  long startOffset() {
    return startOffset;
  }

  /// The epoch of the broker that sent the last fetch, -1 if there was none.
  long brokerEpoch() {
    return brokerEpoch;
  }

  /// Records a fetch from `fetchOffset`, at a time when the leader's log ends at `leaderEnd`.
  ///
  /// @param sentOffset up to where a stream has sent records; otherwise the fetch offset
  void fetched(
      long fetchOffset,
      long sentOffset,
      long logStartOffset,
      long fromBrokerEpoch,
      long leaderEnd,
      long nowNanos) {
    if (fromBrokerEpoch != brokerEpoch) {
      forgetLastFetch();
    }
    keepsUp = fetchOffset >= Math.min(leaderEnd, leaderEndWhenFetched);
    if (keepsUp) {
      wasNearEnd = true;
      nearEndNanos = fetchOffset >= leaderEnd ? nowNanos : fetchedNanos;
      caughtUp(nearEndNanos);
    }
    if (fetchOffset >= targetOffset) {
      caughtUp(targetNanos);
      targetOffset = leaderEnd;
      targetNanos = nowNanos;
    }
    endOffset = fetchOffset;
    startOffset = logStartOffset;
    brokerEpoch = fromBrokerEpoch;
    // A stream reports several times while the records up to that end are still on their way.
    if (fetchOffset >= leaderEndWhenFetched || sentOffset < leaderEndWhenFetched) {
      leaderEndWhenFetched = leaderEnd;
      fetchedNanos = nowNanos;
    }
  }

  /// Whether its last fetch showed all records that the leader had at the fetch before.
  boolean keepsUp() {
    return keepsUp;
  }

  /// For a follower that has restarted or left the ISR, and may have missed many records since.
  void forgetLastFetch() {
    keepsUp = false;
    wasNearEnd = false;
    leaderEndWhenFetched = Long.MAX_VALUE;
  }

  /// Notes whether the follower has all records now. This is needed because its incremental fetches
  /// omit unchanged partitions.
  void noteIfCaughtUp(long leaderEnd, long nowNanos) {
    if (endOffset == leaderEnd) {
      caughtUp(nowNanos);
    }
  }

  private void caughtUp(long atNanos) {
    if (atNanos - caughtUpNanos > 0) {
      caughtUpNanos = atNanos;
    }
  }

  /// Whether the follower is at the end, or was near it within `maxLagNanos` and has not been away
  /// since.
  boolean wasNearEnd(long leaderEnd, long nowNanos, long maxLagNanos) {
    return endOffset == leaderEnd || (wasNearEnd && nowNanos - nearEndNanos <= maxLagNanos);
  }

  /// Whether the follower has all records of the leader, or had them within `maxLagNanos`.
  boolean isCaughtUp(long leaderEnd, long nowNanos, long maxLagNanos) {
    return endOffset == leaderEnd || nowNanos - caughtUpNanos <= maxLagNanos;
  }
}
