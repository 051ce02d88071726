package io.millrace.listeners.tunnel;

import io.millrace.listeners.login.Principal;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.AssumeUserRequest;
import io.millrace.protocol.message.AssumeUserResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.Optional;

/// Makes a node's connection that of a user, for good. Only nodes may ask, and only at the
/// inter-broker listener. An API of Millrace's own.
public record AssumeUserHandler(String interBroker) implements ApiHandler<AssumeUserRequest> {
  @Override
  public ApiKey api() {
    return ApiKey.ASSUME_USER;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(response(error));
  }

  @Override
  public Reply handle(AssumeUserRequest request, RequestContext context) {
    if (request.user().isEmpty() || request.address().isEmpty()) {
      return new Reply.Now(response(ErrorCode.INVALID_REQUEST));
    }
    boolean isAssumed =
        context.listener().equals(interBroker)
            && context
                .caller()
                .authentication()
                .assume(Principal.user(request.user(), request.groups()), request.address());
    return new Reply.Now(
        response(isAssumed ? ErrorCode.NONE : ErrorCode.CLUSTER_AUTHORIZATION_FAILED));
  }

  private static ApiMessage response(ErrorCode error) {
    return AssumeUserResponse.builder().errorCode(error.code()).build();
  }
}
