package io.millrace.replication;

/// The client of a fetch: a consumer or a follower.
///
/// @param replicaId the follower's broker id, [#CONSUMER_ID] for consumers
/// @param brokerEpoch the epoch of that broker's registration (KIP-903), -1 if unknown
/// @param mayReadFollowers whether a follower may serve the fetch (KIP-392)
/// @param rack the rack of the consumer, empty if unknown
/// @param isStream whether a follower gets records without asking for each response
public record FetchReader(
    int replicaId,
    long brokerEpoch,
    boolean mayReadFollowers,
    String rack,
    boolean isMirror,
    boolean isStream) {
  static final int CONSUMER_ID = -1;

  /// A consumer that reads from leaders only.
  public static final FetchReader CONSUMER =
      new FetchReader(CONSUMER_ID, -1, false, "", false, false);

  /// The mirror of another cluster. It needs the producers' state, which empty batches keep.
  public static final FetchReader MIRROR = new FetchReader(CONSUMER_ID, -1, false, "", true, false);

  /// A consumer that may be redirected to other replicas.
  public static FetchReader consumerIn(String rack) {
    return new FetchReader(CONSUMER_ID, -1, true, rack, false, false);
  }

  public static FetchReader replica(int brokerId, long brokerEpoch) {
    return new FetchReader(brokerId, brokerEpoch, false, "", false, false);
  }

  public FetchReader withStream(boolean wanted) {
    return new FetchReader(replicaId, brokerEpoch, mayReadFollowers, rack, isMirror, wanted);
  }

  public boolean isReplica() {
    return replicaId >= 0;
  }
}
