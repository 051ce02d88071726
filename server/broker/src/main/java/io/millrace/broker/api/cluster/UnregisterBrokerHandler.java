package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ControllerReply;
import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.node.UnregisterBroker;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.UnregisterBrokerRequest;
import io.millrace.protocol.message.UnregisterBrokerResponse;
import java.util.Optional;

/// Permanently removes a fenced broker from the metadata (KIP-631). Its replicas stay assigned to
/// it.
public final class UnregisterBrokerHandler implements ApiHandler<UnregisterBrokerRequest> {
  private final ControllerReply replies;

  public UnregisterBrokerHandler(ControllerRuntime controller, Clock clock) {
    this.replies = new ControllerReply(controller, clock);
  }

  @Override
  public ApiKey api() {
    return ApiKey.UNREGISTER_BROKER;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(response(new Outcome(error, error.message())));
  }

  @Override
  public Reply handle(UnregisterBrokerRequest request, RequestContext context) {
    return replies.propose(
        new UnregisterBroker(request.brokerId()),
        ControllerReply.DEFAULT_TIMEOUT_MS,
        UnregisterBrokerHandler::response,
        UnregisterBrokerHandler::response);
  }

  private static ApiMessage response(Outcome outcome) {
    return UnregisterBrokerResponse.builder()
        .errorCode(outcome.error().code())
        .errorMessage(outcome.isDone() ? null : outcome.message())
        .build();
  }
}
