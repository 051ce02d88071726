package io.millrace.replication;

import io.millrace.protocol.Uuid;

/// The client of a fetch: a consumer or a follower.
///
/// @param replicaId the follower's broker id, [#CONSUMER_ID] for consumers
/// @param brokerEpoch the epoch of that broker's registration (KIP-903), -1 if unknown
/// @param incarnation the [#fingerprint] of that broker's process, -1 if unknown
/// @param mayReadFollowers whether a follower may serve the fetch (KIP-392)
/// @param rack the rack of the consumer, empty if unknown
/// @param isStream whether a follower gets records without asking for each response
public record FetchReader(
    int replicaId,
    long brokerEpoch,
    long incarnation,
    boolean mayReadFollowers,
    String rack,
    boolean isMirror,
    boolean isStream) {
  static final int CONSUMER_ID = -1;

  /// A consumer that reads from leaders only.
  public static final FetchReader CONSUMER =
      new FetchReader(CONSUMER_ID, -1, -1, false, "", false, false);

  /// The mirror of another cluster. It needs the producers' state, which empty batches keep.
  public static final FetchReader MIRROR =
      new FetchReader(CONSUMER_ID, -1, -1, false, "", true, false);

  /// A consumer that may be redirected to other replicas.
  public static FetchReader consumerIn(String rack) {
    return new FetchReader(CONSUMER_ID, -1, -1, true, rack, false, false);
  }

  public static FetchReader replica(int brokerId, long brokerEpoch) {
    return replica(brokerId, brokerEpoch, -1);
  }

  public static FetchReader replica(int brokerId, long brokerEpoch, long incarnation) {
    return new FetchReader(brokerId, brokerEpoch, incarnation, false, "", false, false);
  }

  /// The part of an incarnation id that a follower sends.
  public static long fingerprint(Uuid incarnationId) {
    return incarnationId.leastSignificantBits() & Long.MAX_VALUE;
  }

  public FetchReader withStream(boolean wanted) {
    return new FetchReader(
        replicaId, brokerEpoch, incarnation, mayReadFollowers, rack, isMirror, wanted);
  }

  public boolean isReplica() {
    return replicaId >= 0;
  }
}
