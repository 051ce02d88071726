package io.millrace.listeners.route;

import io.millrace.listeners.access.Authorizer;
import io.millrace.listeners.login.Principal;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.HandlerDecorator;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import java.io.IOException;

/// A handler behind its guard.
record GuardedHandler<Q extends ApiMessage>(
    ApiHandler<Q> handler, Guard<Q> guard, Authorizer authorizer) implements HandlerDecorator<Q> {
  @Override
  public Reply handle(Q request, RequestContext context) throws IOException, InterruptedException {
    Principal sender = context.caller().principal();
    if (handler.api() == ApiKey.QUORUM_MESSAGE
        ? authorizer.mustWaitWithoutLeader(sender)
        : authorizer.mustWait(sender)) {
      return new Reply.Close("this node has not loaded the ACLs yet");
    }
    return guard.handle(
        new Guard.Call<>(request, context, authorizer.of(context.caller()), handler));
  }
}
