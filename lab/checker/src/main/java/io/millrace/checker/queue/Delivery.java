package io.millrace.checker.queue;

/// A record that a member has acquired.
///
/// @param count the delivery count that the broker has reported
/// @param session a number that is unique to the share session; [#UNKNOWN] if the client hides it
/// @param leaderEpoch in which the broker led the partition. The protocol does not say that, so it
///   is [#UNKNOWN] unless the test can look into the broker
/// @param fetch the request that has acquired the record
public record Delivery(
    Place place,
    Message message,
    int count,
    String member,
    int session,
    int leaderEpoch,
    Span fetch) {
  public static final int UNKNOWN = -1;

  /// Whether both are known to come from one leadership.
  boolean hasSameLeader(Delivery other) {
    return leaderEpoch != UNKNOWN && leaderEpoch == other.leaderEpoch;
  }

  /// Whether this is known to come from a later leadership.
  boolean hasLaterLeader(Delivery other) {
    return other.leaderEpoch != UNKNOWN && leaderEpoch > other.leaderEpoch;
  }

  @Override
  public String toString() {
    return "%s: %s gets delivery %d%s"
        .formatted(
            fetch, member, count, leaderEpoch == UNKNOWN ? "" : " in leader epoch " + leaderEpoch);
  }
}
