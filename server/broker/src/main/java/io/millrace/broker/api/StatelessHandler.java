package io.millrace.broker.api;

import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import java.util.function.Function;

/// Handles an API whose response depends on the request alone.
public record StatelessHandler<Q extends ApiMessage>(ApiKey api, Function<Q, ApiMessage> answer)
    implements ApiHandler<Q> {
  @Override
  public Reply handle(Q request, RequestContext context) {
    return new Reply.Now(answer.apply(request));
  }
}
