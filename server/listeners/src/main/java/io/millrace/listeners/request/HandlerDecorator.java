package io.millrace.listeners.request;

import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.util.Optional;

/// A handler that wraps another one of the same API.
public interface HandlerDecorator<Q extends ApiMessage> extends ApiHandler<Q> {
  /// The wrapped handler.
  ApiHandler<Q> handler();

  @Override
  default ApiKey api() {
    return handler().api();
  }

  @Override
  default Optional<ApiMessage> failure(ErrorCode error, short version) {
    return handler().failure(error, version);
  }

  @Override
  default Optional<ApiMessage> unknownVersion() {
    return handler().unknownVersion();
  }

  @Override
  default boolean waitsForOtherLargeRequests() {
    return handler().waitsForOtherLargeRequests();
  }
}
