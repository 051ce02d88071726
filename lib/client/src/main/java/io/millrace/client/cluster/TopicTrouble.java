package io.millrace.client.cluster;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/// An error that nodes give for a topic, and whether it is certain. A node that is behind, or cut
/// off from the others, calls a new topic missing. So an error that may pass has to last for a
/// while, and most nodes have to give it. Guarded by the lock of [Metadata].
final class TopicTrouble {
  /// So many nodes are enough in a cluster of any size.
  private static final int MAX_WITNESSES = 3;

  /// After so much longer, the nodes that the client reaches are enough.
  private static final Duration WAIT_FOR_WITNESSES = Duration.ofSeconds(10);

  private final ErrorCode code;
  private final Deadline until;
  private final Deadline latest;
  private final Set<Net.Endpoint> witnesses = new HashSet<>();
  private boolean isFinal;

  /// @param patience for how long an error that can be retried may be a matter of time
  TopicTrouble(ErrorCode code, Duration patience, Clock clock) {
    this.code = code;
    this.isFinal = !code.isRetriable();
    this.until = clock.deadlineIn(isFinal ? Duration.ZERO : patience);
    this.latest = clock.deadlineIn(patience.plus(WAIT_FOR_WITNESSES));
  }

  ErrorCode code() {
    return code;
  }

  /// From when on an answer can make the error final.
  Deadline until() {
    return until;
  }

  boolean isFinal() {
    return isFinal;
  }

  /// Notes that one of `nodes` has given the error just now.
  void confirm(Net.Endpoint witness, int nodes, Clock clock) {
    witnesses.add(witness);
    boolean areEnough = witnesses.size() >= Math.min(MAX_WITNESSES, nodes / 2 + 1);
    // Other errors that can be retried are about a topic that exists, however long they last.
    isFinal |=
        code == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && clock.isPast(areEnough ? until : latest);
  }
}
