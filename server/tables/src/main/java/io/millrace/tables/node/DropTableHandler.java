package io.millrace.tables.node;

import io.millrace.broker.api.ControllerReply;
import io.millrace.broker.api.LocalController;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.ResourceType;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.listeners.route.Route;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DropTableRequest;
import io.millrace.protocol.message.DropTableResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.tables.state.DropTable;
import java.util.Optional;

/// Drops a table, for a sender that may delete its topic. An API of Millrace's own.
record DropTableHandler(ControllerReply replies) implements ApiHandler<DropTableRequest> {
  static Route<DropTableRequest> route(LocalController local) {
    return new Route<>(
        new DropTableHandler(new ControllerReply(local.runtime(), local.clock())),
        asked ->
            asked.rights().allowsOnCluster(Operation.DELETE)
                    || asked
                        .rights()
                        .authorize(Operation.DELETE, ResourceType.TOPIC, asked.request().topic())
                ? asked.pass()
                : asked.refuse(ErrorCode.TOPIC_AUTHORIZATION_FAILED));
  }

  @Override
  public ApiKey api() {
    return ApiKey.DROP_TABLE;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(response(new Outcome(error, error.message())));
  }

  @Override
  public Reply handle(DropTableRequest request, RequestContext context) {
    return replies.propose(
        new DropTable(request.topic(), request.tableId()),
        ControllerReply.DEFAULT_TIMEOUT_MS,
        DropTableHandler::response,
        DropTableHandler::response);
  }

  private static ApiMessage response(Outcome outcome) {
    return DropTableResponse.builder()
        .errorCode(outcome.error().code())
        .errorMessage(outcome.isDone() ? null : outcome.message())
        .build();
  }
}
