package io.millrace.broker.api.record;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.listeners.request.Reply;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.replication.FetchLimits;
import io.millrace.replication.FetchSession;
import io.millrace.replication.FetchSessions;
import io.millrace.replication.FetchedPartition;
import java.time.Duration;
import java.util.List;

/// The responses to a follower's first fetch: one whenever there is something new, and an empty one
/// after `maxWait`, so that the follower notices a dead connection. Its further requests get none.
final class FetchStream implements Reply.Answer {
  /// Followers send a request far more often. Each is authenticated and authorized again.
  private static final Duration MAX_SILENCE = Duration.ofMinutes(1);

  /// The leader sends responses without further requests, so a short `maxWait` would flood an idle
  /// follower with empty ones.
  private static final Duration MIN_IDLE_WAIT = Duration.ofMillis(100);

  private final FetchSessions sessions;
  private final FetchSession session;
  private final FetchLimits limits;
  private final Duration maxWait;
  private final Clock clock;

  // Used by the task that writes the responses.
  private boolean hasEnded;
  private int lastEpoch;
  private Deadline silenceEnd;

  FetchStream(
      FetchSessions sessions,
      FetchSession session,
      FetchLimits limits,
      Duration maxWait,
      Clock clock) {
    this.sessions = sessions;
    this.session = session;
    this.limits = limits;
    this.maxWait = maxWait;
    this.clock = clock;
    this.silenceEnd = clock.deadlineIn(MAX_SILENCE);
  }

  @Override
  public ApiMessage await() throws InterruptedException {
    List<FetchedPartition> fetched = session.await(limits, clock.deadlineIn(maxWait), () -> false);
    if (fetched.isEmpty() && maxWait.compareTo(MIN_IDLE_WAIT) < 0) {
      var anyRecord =
          new FetchLimits(limits.isolation(), 1, limits.maxBytes(), true, limits.takesEmptyBatch());
      fetched = session.await(anyRecord, clock.deadlineIn(MIN_IDLE_WAIT), () -> false);
    }
    int epoch = session.resultEpoch();
    if (epoch != lastEpoch) {
      lastEpoch = epoch;
      silenceEnd = clock.deadlineIn(MAX_SILENCE);
    }
    if (session.isClosed() || clock.isPast(silenceEnd)) {
      hasEnded = true;
      fetched.forEach(each -> each.records().close());
      abandon();
      return FetchResponse.builder().errorCode(ErrorCode.FETCH_SESSION_ID_NOT_FOUND.code()).build();
    }
    return FetchHandler.response(session.id(), fetched).appliedEpoch(epoch).build();
  }

  @Override
  public boolean hasMore() {
    return !hasEnded;
  }

  @Override
  public void abandon() {
    sessions.close(session.id());
  }
}
