package io.millrace.listeners.metrics;

import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.protocol.ApiMessage;

/// Wraps handlers to count and time their requests.
///
/// @param traffic what clients write and read
/// @param times how long requests take
public record Observer(Traffic traffic, RequestTimes times, Clock clock) {
  public <Q extends ApiMessage> ApiHandler<?> over(ApiHandler<Q> handler) {
    return new ObservedHandler<>(handler, this);
  }
}
