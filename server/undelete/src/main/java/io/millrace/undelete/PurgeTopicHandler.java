package io.millrace.undelete;

import io.millrace.broker.api.ControllerReply;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.trash.PurgeTopic;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.PurgeTopicRequest;
import io.millrace.protocol.message.PurgeTopicResponse;
import java.util.Optional;

/// Deletes a topic for good, whether it exists or is in the trash. An API of Millrace's own.
record PurgeTopicHandler(ControllerReply replies) implements ApiHandler<PurgeTopicRequest> {
  @Override
  public ApiKey api() {
    return ApiKey.PURGE_TOPIC;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(response(new Outcome(error, error.message())));
  }

  @Override
  public Reply handle(PurgeTopicRequest request, RequestContext context) {
    return replies.propose(
        new PurgeTopic(request.name(), request.topicId(), request.onlyIfDeleted()),
        ControllerReply.DEFAULT_TIMEOUT_MS,
        PurgeTopicHandler::response,
        PurgeTopicHandler::response);
  }

  private static ApiMessage response(Outcome outcome) {
    return PurgeTopicResponse.builder()
        .errorCode(outcome.error().code())
        .errorMessage(outcome.isDone() ? null : outcome.message())
        .build();
  }
}
