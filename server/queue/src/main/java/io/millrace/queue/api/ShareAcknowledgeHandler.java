package io.millrace.queue.api;

import static java.util.Objects.requireNonNull;

import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ShareAcknowledgeRequest;
import io.millrace.protocol.message.ShareAcknowledgeResponse;
import io.millrace.queue.session.ShareSession;
import io.millrace.queue.session.ShareSessions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Acknowledges records without fetching others, and may close the share session. The context sees
/// the topics that the client may read.
///
/// Versions: 1 is the oldest; 2 renews locks (KIP-1222).
record ShareAcknowledgeHandler(ShareSessions sessions, CommittedMetadata metadata, Clock clock)
    implements ApiHandler<ShareAcknowledgeRequest> {
  @Override
  public ApiKey api() {
    return ApiKey.SHARE_ACKNOWLEDGE;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(OffsetChanges.refusal(error)));
  }

  @Override
  public Reply handle(ShareAcknowledgeRequest request, RequestContext context) {
    Refusal invalid = SessionRequest.checkIds(request.groupId(), request.memberId());
    if (invalid != null) {
      return new Reply.Now(failed(invalid));
    }
    return switch (sessions.resume(
        requireNonNull(request.groupId()),
        requireNonNull(request.memberId()),
        request.shareSessionEpoch())) {
      case ShareSessions.Lookup.Refused(Refusal refusal) -> new Reply.Now(failed(refusal));
      case ShareSessions.Lookup.Open(ShareSession session) ->
          acknowledge(request, session, context);
    };
  }

  private Reply acknowledge(
      ShareAcknowledgeRequest request, ShareSession session, RequestContext context) {
    Map<SharePartitionKey, AcknowledgementBatches> all = new LinkedHashMap<>();
    for (var topic : request.topics()) {
      for (var partition : topic.partitions()) {
        AcknowledgementBatches batches =
            all.computeIfAbsent(
                session.keyOf(topic.topicId(), partition.partitionIndex()),
                _ -> new AcknowledgementBatches(request.isRenewAck()));
        partition
            .acknowledgementBatches()
            .forEach(
                batch ->
                    batches.add(batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()));
      }
    }
    SessionRequest pending = new SessionRequest(session, context, metadata.committed(), clock);
    pending.acknowledge(all);
    if (request.shareSessionEpoch() == ShareSessions.FINAL_EPOCH) {
      pending.close(sessions);
    }
    return new Reply.Later(
        new Reply.Answer() {
          @Override
          public ApiMessage await() throws InterruptedException {
            return response(pending.await(), session, context);
          }

          @Override
          public boolean awaitBriefly() throws InterruptedException {
            return pending.awaitBriefly();
          }
        });
  }

  private ApiMessage response(
      Map<SharePartitionKey, Refusal> results, ShareSession session, RequestContext context) {
    LeaderHints hints = new LeaderHints(metadata.committed(), context.listener());
    return ShareAcknowledgeResponse.builder()
        .acquisitionLockTimeoutMs((int) session.lockDuration().toMillis())
        .responses(
            ByTopic.list(
                results.entrySet(),
                each -> each.getKey().topicId(),
                each ->
                    ShareAcknowledgeResponse.PartitionData.builder()
                        .partitionIndex(each.getKey().partition())
                        .errorCode(each.getValue().error().code())
                        .errorMessage(SessionRequest.messageOf(each.getValue()))
                        .currentLeader(
                            hints.leaderOf(
                                each.getKey(),
                                each.getValue().error(),
                                ShareAcknowledgeResponse.LeaderIdAndEpoch::new))
                        .build(),
                (topic, parts) ->
                    new ShareAcknowledgeResponse.ShareAcknowledgeTopicResponse(
                        topic, parts, List.of())))
        .nodeEndpoints(hints.nodes(ShareAcknowledgeResponse.NodeEndpoint::new))
        .build();
  }

  private static ApiMessage failed(Refusal refusal) {
    return ShareAcknowledgeResponse.builder()
        .errorCode(refusal.error().code())
        .errorMessage(refusal.message())
        .build();
  }
}
