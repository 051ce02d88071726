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
import io.millrace.protocol.message.SyncGroupRequest;
import io.millrace.protocol.message.SyncGroupResponse;
import java.util.Optional;

/// Receives the assignments of a classic group from its leader, and gives each member its own.
/// Responds once the leader has sent them.
///
/// Versions: 1 and 2 are as 0; 3 adds static members (KIP-345); 4 is the first flexible one; 5 adds
/// the protocol type and name, which have to match the group's (KIP-559).
public final class SyncGroupHandler implements ApiHandler<SyncGroupRequest> {
  private final Coordinator<GroupMachine> groups;

  public SyncGroupHandler(Coordinator<GroupMachine> groups) {
    this.groups = groups;
  }

  @Override
  public ApiKey api() {
    return ApiKey.SYNC_GROUP;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(error));
  }

  @Override
  public Reply handle(SyncGroupRequest request, RequestContext context)
      throws InterruptedException {
    return CoordinatorReply.ask(
        groups,
        request.groupId(),
        new GroupCommand.Sync(request, context.version()),
        response -> response,
        SyncGroupHandler::failed);
  }

  private static SyncGroupResponse failed(ErrorCode error) {
    return SyncGroupResponse.builder().errorCode(GroupErrors.ofSync(error).code()).build();
  }
}
