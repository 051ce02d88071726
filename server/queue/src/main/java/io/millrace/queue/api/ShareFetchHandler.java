package io.millrace.queue.api;

import static java.util.Objects.requireNonNull;

import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Caller;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.listeners.request.Usage;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ShareFetchRequest;
import io.millrace.protocol.message.ShareFetchResponse;
import io.millrace.queue.partition.QueueServices;
import io.millrace.queue.session.ShareFetch;
import io.millrace.queue.session.ShareSession;
import io.millrace.queue.session.ShareSessions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Acknowledges records, and acquires further ones from the partitions of a share session. The
/// context sees the topics that the client may read.
///
/// Versions: 1 is the oldest; 2 adds an exact record limit (KIP-1206), and renews locks (KIP-1222).
///
/// @param maxBytes `fetch.max.bytes`
record ShareFetchHandler(ShareSessions sessions, QueueServices services, int maxBytes)
    implements ApiHandler<ShareFetchRequest> {
  private static final byte BATCH_OPTIMIZED = 0;
  private static final byte RECORD_LIMIT = 1;

  /// The maximum wait, whatever the client asks for.
  private static final int MAX_WAIT_MS = 10 * 60 * 1000;

  /// The maximum size of the records in a response, which are on the heap until they are sent.
  private static final int MAX_RESPONSE_BYTES = 8 << 20;

  @Override
  public ApiKey api() {
    return ApiKey.SHARE_FETCH;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(OffsetChanges.refusal(error)));
  }

  @Override
  public Reply handle(ShareFetchRequest request, RequestContext context) {
    Refusal invalid = check(request);
    if (invalid != null) {
      return new Reply.Now(failed(invalid));
    }
    String groupId = requireNonNull(request.groupId());
    String memberId = requireNonNull(request.memberId());
    Caller.Connection connection = context.caller().connection();
    ShareSessions.Lookup lookup;
    if (request.shareSessionEpoch() == ShareSessions.INITIAL_EPOCH) {
      connection.whenClosed(
          "share sessions", () -> sessions.closeAll(connection, connection.isDismissed()));
      lookup = sessions.open(groupId, memberId, connection);
    } else {
      lookup = sessions.resume(groupId, memberId, request.shareSessionEpoch());
    }
    return switch (lookup) {
      case ShareSessions.Lookup.Refused(Refusal refusal) -> refuse(refusal, request, context);
      case ShareSessions.Lookup.Open(ShareSession session) -> fetch(request, session, context);
    };
  }

  private static @Nullable Refusal check(ShareFetchRequest request) {
    String mistake = null;
    if (request.isRenewAck()
        && (request.maxBytes() | request.minBytes() | request.maxRecords() | request.maxWaitMs())
            != 0) {
      mistake = "With IsRenewAck, MaxBytes, MinBytes, MaxRecords and MaxWaitMs must be 0.";
    } else if (request.shareAcquireMode() != BATCH_OPTIMIZED
        && request.shareAcquireMode() != RECORD_LIMIT) {
      mistake = request.shareAcquireMode() + " is not an acquire mode.";
    } else if (request.shareSessionEpoch() == ShareSessions.INITIAL_EPOCH
        && request.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .anyMatch(partition -> !partition.acknowledgementBatches().isEmpty())) {
      mistake = "The first request of a share session cannot acknowledge records.";
    }
    return mistake == null
        ? SessionRequest.checkIds(request.groupId(), request.memberId())
        : new Refusal(ErrorCode.INVALID_REQUEST, mistake);
  }

  /// Clients retry a refused session at once, so the connection is paused.
  private static Reply refuse(Refusal refusal, ShareFetchRequest request, RequestContext context) {
    if (refusal.error() == ErrorCode.SHARE_SESSION_LIMIT_REACHED) {
      context
          .caller()
          .connection()
          .pauseFor(Duration.ofMillis(Math.clamp(request.maxWaitMs(), 0, 500)));
    }
    return new Reply.Now(failed(refusal));
  }

  private Reply fetch(ShareFetchRequest request, ShareSession session, RequestContext context) {
    Set<SharePartitionKey> named = new LinkedHashSet<>();
    Map<SharePartitionKey, AcknowledgementBatches> all = new LinkedHashMap<>();
    for (var topic : request.topics()) {
      for (var partition : topic.partitions()) {
        SharePartitionKey key = session.keyOf(topic.topicId(), partition.partitionIndex());
        named.add(key);
        for (var batch : partition.acknowledgementBatches()) {
          all.computeIfAbsent(key, _ -> new AcknowledgementBatches(request.isRenewAck()))
              .add(batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes());
        }
      }
    }
    boolean isFinal = request.shareSessionEpoch() == ShareSessions.FINAL_EPOCH;
    if (!isFinal && !session.update(named, forgotten(request, session))) {
      sessions.close(session);
      return refuse(sessions.lackOfMemory(), request, context);
    }
    Clock clock = services.host().clock();
    SessionRequest pending =
        new SessionRequest(session, context, services.metadata().committed(), clock);
    pending.acknowledge(all);
    if (isFinal) {
      pending.close(sessions);
    }
    return new Reply.Later(
        new PendingShareFetch(
            pending,
            new ShareFetch(
                session, limits(request, isFinal, context.usage()), pending::authorize, clock),
            clock.deadlineIn(Duration.ofMillis(Math.clamp(request.maxWaitMs(), 0, MAX_WAIT_MS))),
            request.shareSessionEpoch() == ShareSessions.INITIAL_EPOCH ? named : List.of(),
            context,
            services.metadata()));
  }

  private static List<SharePartitionKey> forgotten(
      ShareFetchRequest request, ShareSession session) {
    List<SharePartitionKey> keys = new ArrayList<>();
    for (var topic : request.forgottenTopicsData()) {
      topic.partitions().forEach(index -> keys.add(session.keyOf(topic.topicId(), index)));
    }
    return keys;
  }

  private ShareFetch.Limits limits(ShareFetchRequest request, boolean isFinal, Usage usage) {
    int ownLimit = services.memory().hasRoom() ? Math.min(maxBytes, MAX_RESPONSE_BYTES) : 1;
    int mayHold = Math.clamp(request.maxBytes(), 0, Math.min(ownLimit, usage.maxFetchBytes()));
    return new ShareFetch.Limits(
        isFinal || request.maxBytes() == 0 ? 0 : request.maxRecords(),
        request.shareAcquireMode() == RECORD_LIMIT,
        request.batchSize(),
        Math.min(request.minBytes(), mayHold),
        mayHold);
  }

  private static ApiMessage failed(Refusal refusal) {
    return ShareFetchResponse.builder()
        .errorCode(refusal.error().code())
        .errorMessage(refusal.message())
        .build();
  }
}
