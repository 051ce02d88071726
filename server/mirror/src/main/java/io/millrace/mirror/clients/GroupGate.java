package io.millrace.mirror.clients;

import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.HandlerDecorator;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.ConsumerGroupHeartbeatResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.JoinGroupRequest;
import io.millrace.protocol.message.ShareGroupHeartbeatRequest;
import io.millrace.protocol.message.ShareGroupHeartbeatResponse;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse;
import java.io.IOException;

/// Wraps an API by which members join groups, for the members that come from the source of a
/// mirror.
public record GroupGate(
    ApiHandler<ApiMessage> handler, CommittedMetadata metadata, GroupAdmission admission)
    implements HandlerDecorator<ApiMessage> {
  /// @param epoch 0 if the member joins, and positive if it has joined before
  private record Member(String groupId, int epoch) {}

  @Override
  public Reply handle(ApiMessage request, RequestContext context)
      throws IOException, InterruptedException {
    if (metadata.committed().mirrors().topics().isEmpty()) {
      return handler.handle(request, context);
    }
    Member member = memberOf(request);
    if (member.epoch == 0 && !admission.admits(member.groupId, Subscriptions.of(request))) {
      return new Reply.Now(
          failure(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, context.version()).orElseThrow());
    }
    Reply reply = handler.handle(request, context);
    // This error would end a member that has joined at the source. The other makes it join again.
    return member.epoch <= 0
        ? reply
        : reply.map(
            response ->
                errorOf(response) == ErrorCode.GROUP_ID_NOT_FOUND.code()
                    ? failure(ErrorCode.UNKNOWN_MEMBER_ID, context.version()).orElseThrow()
                    : response);
  }

  private static Member memberOf(ApiMessage request) {
    return switch (request) {
      case JoinGroupRequest join -> new Member(join.groupId(), 0);
      case ConsumerGroupHeartbeatRequest beat -> new Member(beat.groupId(), beat.memberEpoch());
      case StreamsGroupHeartbeatRequest beat -> new Member(beat.groupId(), beat.memberEpoch());
      case ShareGroupHeartbeatRequest beat -> new Member(beat.groupId(), beat.memberEpoch());
      default -> throw new IllegalArgumentException("no member joins with " + request.getClass());
    };
  }

  private static short errorOf(ApiMessage response) {
    return switch (response) {
      case ConsumerGroupHeartbeatResponse beat -> beat.errorCode();
      case StreamsGroupHeartbeatResponse beat -> beat.errorCode();
      case ShareGroupHeartbeatResponse beat -> beat.errorCode();
      default -> ErrorCode.NONE.code();
    };
  }
}
