package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ControllerReply;
import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.node.UnregisterController;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.UnregisterControllerRequest;
import io.millrace.protocol.message.UnregisterControllerResponse;
import java.util.Optional;

/// Permanently removes a controller from the metadata. As in Kafka, the active one is refused.
public final class UnregisterControllerHandler implements ApiHandler<UnregisterControllerRequest> {
  private final Quorum quorum;
  private final ControllerReply replies;

  public UnregisterControllerHandler(ControllerRuntime controller, Clock clock) {
    this.quorum = controller.quorum();
    this.replies = new ControllerReply(controller, clock);
  }

  @Override
  public ApiKey api() {
    return ApiKey.UNREGISTER_CONTROLLER;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(response(new Outcome(error, error.message())));
  }

  @Override
  public Reply handle(UnregisterControllerRequest request, RequestContext context) {
    if (request.controllerId() == quorum.describe().leaderId()) {
      String reason =
          "Node %d is the active controller. Remove it with 'millrace cluster remove'"
              .formatted(request.controllerId());
      return new Reply.Now(response(Outcome.failed(ErrorCode.INVALID_REQUEST, reason)));
    }
    return replies.propose(
        new UnregisterController(request.controllerId()),
        ControllerReply.DEFAULT_TIMEOUT_MS,
        UnregisterControllerHandler::response,
        UnregisterControllerHandler::response);
  }

  private static ApiMessage response(Outcome outcome) {
    return UnregisterControllerResponse.builder()
        .errorCode(outcome.error().code())
        .errorMessage(outcome.isDone() ? null : outcome.message())
        .build();
  }
}
