package io.millrace.broker.api.group;

import io.millrace.broker.api.CoordinatorReply;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.group.GroupCommand;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.HeartbeatRequest;
import io.millrace.protocol.message.HeartbeatResponse;
import java.util.Optional;

/// Handles the heartbeat of a member of a classic group. The response says whether to rejoin.
///
/// Versions: 1 and 2 are as 0; 3 adds static members (KIP-345); 4 is the first flexible one.
public final class HeartbeatHandler implements ApiHandler<HeartbeatRequest> {
  private final Coordinator<GroupMachine> groups;

  public HeartbeatHandler(Coordinator<GroupMachine> groups) {
    this.groups = groups;
  }

  @Override
  public ApiKey api() {
    return ApiKey.HEARTBEAT;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(error));
  }

  @Override
  public Reply handle(HeartbeatRequest request, RequestContext context)
      throws InterruptedException {
    return CoordinatorReply.ask(
        groups,
        request.groupId(),
        new GroupCommand.Heartbeat(request),
        response -> response,
        HeartbeatHandler::failed);
  }

  private static HeartbeatResponse failed(ErrorCode error) {
    // The members are unknown while the group is loading, so the heartbeat succeeds.
    ErrorCode told = error == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS ? ErrorCode.NONE : error;
    return HeartbeatResponse.builder().errorCode(GroupErrors.ofMember(told).code()).build();
  }
}
