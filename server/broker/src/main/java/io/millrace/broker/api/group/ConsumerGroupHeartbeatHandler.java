package io.millrace.broker.api.group;

import io.millrace.broker.api.CoordinatorReply;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.group.GroupCommand;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.host.Entropy;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.ConsumerGroupHeartbeatResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.Optional;
import java.util.UUID;

/// Handles the heartbeat of a member of a consumer group (KIP-848). With it the member joins,
/// subscribes, reports its assignment, gets a new one, or leaves.
///
/// Versions: 1 adds subscriptions by regular expression, and members generate their own ids
/// (KIP-1082).
public final class ConsumerGroupHeartbeatHandler
    implements ApiHandler<ConsumerGroupHeartbeatRequest> {
  private final Coordinator<GroupMachine> groups;
  private final Entropy entropy;

  public ConsumerGroupHeartbeatHandler(Coordinator<GroupMachine> groups, Entropy entropy) {
    this.groups = groups;
    this.entropy = entropy;
  }

  @Override
  public ApiKey api() {
    return ApiKey.CONSUMER_GROUP_HEARTBEAT;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(error));
  }

  @Override
  public Reply handle(ConsumerGroupHeartbeatRequest request, RequestContext context)
      throws InterruptedException {
    Caller caller =
        new Caller(
            context.version(),
            context.clientId(),
            "/" + context.caller().address().host(),
            new UUID(entropy.nextLong(), entropy.nextLong()).toString(),
            context.sees());
    return CoordinatorReply.ask(
        groups,
        request.groupId(),
        new GroupCommand.ConsumerHeartbeat(request, caller),
        response -> response,
        ConsumerGroupHeartbeatHandler::failed);
  }

  private static ConsumerGroupHeartbeatResponse failed(ErrorCode error) {
    return ConsumerGroupHeartbeatResponse.builder()
        .errorCode(GroupErrors.ofMember(error).code())
        .build();
  }
}
