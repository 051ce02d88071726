package io.millrace.broker.api.group;

import io.millrace.broker.api.CoordinatorReply;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.group.GroupCommand;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.group.GroupStatus;
import io.millrace.coordinator.group.context.Rebalances;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.GroupHistoryRequest;
import io.millrace.protocol.message.GroupHistoryResponse;
import java.util.Optional;

/// Reports why a group has rebalanced, and which members dropped out. Kafka has no such API.
public final class GroupHistoryHandler implements ApiHandler<GroupHistoryRequest> {
  private final Coordinator<GroupMachine> groups;

  public GroupHistoryHandler(Coordinator<GroupMachine> groups) {
    this.groups = groups;
  }

  @Override
  public ApiKey api() {
    return ApiKey.GROUP_HISTORY;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(error));
  }

  @Override
  public Reply handle(GroupHistoryRequest request, RequestContext context)
      throws InterruptedException {
    return CoordinatorReply.ask(
        groups,
        request.groupId(),
        new GroupCommand.GetStatus(request.groupId()),
        found ->
            found
                .map(GroupHistoryHandler::response)
                .orElseGet(() -> failed(ErrorCode.GROUP_ID_NOT_FOUND)),
        GroupHistoryHandler::failed);
  }

  private static GroupHistoryResponse failed(ErrorCode error) {
    return GroupHistoryResponse.builder().errorCode(error.code()).build();
  }

  private static GroupHistoryResponse response(GroupStatus group) {
    Rebalances.History history = group.history();
    return GroupHistoryResponse.builder()
        .readFromOutside(group.isReadFromOutside())
        .rebalances(
            history.counts().entrySet().stream()
                .map(
                    each ->
                        GroupHistoryResponse.Rebalance.builder()
                            .cause(each.getKey().label())
                            .count(each.getValue())
                            .build())
                .toList())
        .departures(
            history.departures().stream()
                .map(
                    gone ->
                        GroupHistoryResponse.Departure.builder()
                            .memberId(gone.memberId())
                            .clientId(gone.clientId())
                            .clientHost(gone.clientHost())
                            .cause(gone.cause().label())
                            .timeMs(gone.timeMs())
                            .build())
                .toList())
        .build();
  }
}
