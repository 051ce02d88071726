package io.millrace.listeners.request;

import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import java.io.IOException;

/// Handles this node's requests to itself, as if they had arrived on one of its listeners.
///
/// @param apis the handlers of the listener
/// @param listener its name
public record OwnRequests(ApiRegistry apis, String listener) {
  private static final String CLIENT_ID = "this node";

  /// Handles a request and waits for the response.
  public ApiMessage answer(ApiKey api, short version, ApiMessage request)
      throws IOException, InterruptedException {
    RequestContext context = new RequestContext(version, CLIENT_ID, Caller.unconnected(listener));
    Reply reply = apis.find(api.id()).orElseThrow().handle(request, context);
    return switch (reply) {
      case Reply.Now now -> now.response();
      case Reply.Later later -> later.answer().await();
      case Reply.Silent _, Reply.Close _ -> throw new IOException("no response to " + api);
    };
  }
}
