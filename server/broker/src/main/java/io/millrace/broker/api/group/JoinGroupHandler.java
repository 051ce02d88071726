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
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.JoinGroupRequest;
import io.millrace.protocol.message.JoinGroupResponse;
import java.util.Optional;
import java.util.UUID;

/// Lets a member join a classic group, or rejoin in a rebalance. Responds once all members have
/// joined.
///
/// Versions: 1 adds the rebalance timeout; 4 makes new members rejoin with the member id assigned
/// to them (KIP-394); 5 adds static members (KIP-345); 6 is the first flexible one; 7 returns the
/// protocol type (KIP-559); 8 adds a reason (KIP-800); 9 can tell the leader to keep the assignment
/// (KIP-814).
public final class JoinGroupHandler implements ApiHandler<JoinGroupRequest> {
  private static final short FIRST_VERSION_WITHOUT_PROTOCOL_NAME = 7;

  private final Coordinator<GroupMachine> groups;
  private final Entropy entropy;

  public JoinGroupHandler(Coordinator<GroupMachine> groups, Entropy entropy) {
    this.groups = groups;
    this.entropy = entropy;
  }

  @Override
  public ApiKey api() {
    return ApiKey.JOIN_GROUP;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed("", error));
  }

  @Override
  public Reply handle(JoinGroupRequest request, RequestContext context)
      throws InterruptedException {
    short version = context.version();
    Caller caller =
        new Caller(
            version,
            context.clientId(),
            "/" + context.caller().address().host(),
            new UUID(entropy.nextLong(), entropy.nextLong()).toString(),
            context.sees());
    return CoordinatorReply.ask(
        groups,
        request.groupId(),
        new GroupCommand.Join(request, caller),
        response -> inVersion(response, version),
        error -> failed(request.memberId(), error));
  }

  /// Older clients do not accept a null protocol name.
  private static JoinGroupResponse inVersion(JoinGroupResponse response, short version) {
    return version < FIRST_VERSION_WITHOUT_PROTOCOL_NAME && response.protocolName() == null
        ? response.toBuilder().protocolName("").build()
        : response;
  }

  private static JoinGroupResponse failed(String memberId, ErrorCode error) {
    return JoinGroupResponse.builder()
        .memberId(memberId)
        .errorCode(GroupErrors.ofMember(error).code())
        .build();
  }
}
