package io.millrace.broker.api;

import io.millrace.broker.access.Authorizer;
import io.millrace.broker.request.ApiHandler;
import io.millrace.broker.request.HandlerDecorator;
import io.millrace.broker.request.Reply;
import io.millrace.broker.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import java.io.IOException;

/// A handler behind its guard.
record GuardedHandler<Q extends ApiMessage>(
    ApiHandler<Q> handler, Guard<Q> guard, Authorizer authorizer) implements HandlerDecorator<Q> {
  @Override
  public Reply handle(Q request, RequestContext context) throws IOException, InterruptedException {
    return guard.handle(
        new Guard.Call<>(request, context, authorizer.of(context.caller()), handler));
  }
}
