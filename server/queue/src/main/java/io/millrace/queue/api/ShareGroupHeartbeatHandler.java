package io.millrace.queue.api;

import io.millrace.broker.api.CoordinatorReply;
import io.millrace.broker.api.group.GroupErrors;
import io.millrace.cluster.membership.SupportedFeatures;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.group.ShareCommand;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ShareGroupHeartbeatRequest;
import io.millrace.protocol.message.ShareGroupHeartbeatResponse;
import io.millrace.queue.state.StateWorker;
import java.util.Optional;

/// Handles the heartbeat of a member of a share group. With it the member joins, subscribes, gets
/// its partitions, or leaves. The state of new partitions is created meanwhile, and the member's
/// fetches wait for it.
record ShareGroupHeartbeatHandler(
    Coordinator<GroupMachine> groups, StateWorker worker, CommittedMetadata metadata)
    implements ApiHandler<ShareGroupHeartbeatRequest> {
  @Override
  public ApiKey api() {
    return ApiKey.SHARE_GROUP_HEARTBEAT;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(error));
  }

  @Override
  public Reply handle(ShareGroupHeartbeatRequest request, RequestContext context)
      throws InterruptedException {
    Optional<Integer> older =
        request.memberEpoch() == 0
            ? SupportedFeatures.brokerWithout(SupportedFeatures.SHARE_GROUPS, metadata.committed())
            : Optional.empty();
    if (older.isPresent()) {
      return new Reply.Now(
          failed(ErrorCode.UNSUPPORTED_VERSION).toBuilder()
              .errorMessage(
                  "Share groups need all brokers to be upgraded, and broker %d is not."
                      .formatted(older.get()))
              .build());
    }
    Caller caller =
        new Caller(
            context.version(), context.clientId(), "/" + context.caller().address().host(), "");
    return CoordinatorReply.ask(
        groups,
        request.groupId(),
        new ShareCommand.Heartbeat(request, caller),
        answer -> {
          Optional.ofNullable(answer.work()).ifPresent(worker::start);
          return answer.response();
        },
        ShareGroupHeartbeatHandler::failed);
  }

  private static ShareGroupHeartbeatResponse failed(ErrorCode error) {
    return ShareGroupHeartbeatResponse.builder()
        .errorCode(GroupErrors.ofMember(error).code())
        .build();
  }
}
