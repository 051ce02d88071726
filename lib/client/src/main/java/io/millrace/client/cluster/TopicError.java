package io.millrace.client.cluster;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/// A topic's metadata error, and whether it is final. A lagging or partitioned broker reports a new
/// topic as missing. So a retriable error becomes final only after it has persisted and a majority
/// of brokers have returned it. Guarded by the lock of [Metadata].
final class TopicError {
  /// This many brokers suffice in a cluster of any size.
  private static final int MAX_WITNESSES = 3;

  /// After this additional time, the reachable brokers suffice.
  private static final Duration WAIT_FOR_WITNESSES = Duration.ofSeconds(10);

  private final ErrorCode code;
  private final Deadline until;
  private final Deadline latest;
  private final Set<Net.Endpoint> witnesses = new HashSet<>();
  private boolean isFinal;

  /// @param patience how long a retriable error is assumed to be temporary
  TopicError(ErrorCode code, Duration patience, Clock clock) {
    this.code = code;
    this.isFinal = !code.isRetriable();
    this.until = clock.deadlineIn(isFinal ? Duration.ZERO : patience);
    this.latest = clock.deadlineIn(patience.plus(WAIT_FOR_WITNESSES));
  }

  ErrorCode code() {
    return code;
  }

  /// Returns the time after which a response can make the error final.
  Deadline until() {
    return until;
  }

  boolean isFinal() {
    return isFinal;
  }

  /// Records that one of the `nodes` brokers has just returned the error.
  void confirm(Net.Endpoint witness, int nodes, Clock clock) {
    witnesses.add(witness);
    boolean areEnough = witnesses.size() >= Math.min(MAX_WITNESSES, nodes / 2 + 1);
    // Other retriable errors imply that the topic exists, so they never become final.
    isFinal |=
        code == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && clock.isPast(areEnough ? until : latest);
  }
}
