package io.millrace.broker.api;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.peer.ControllerChannel;
import io.millrace.host.Clock;
import io.millrace.listeners.route.Route;
import io.millrace.protocol.ApiMessage;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;

/// A broker's link to the active controller. It turns routes of the controller into routes of the
/// broker that forward their requests.
///
/// @param isLeading whether this node is the active controller
public record ControllerLink(
    BooleanSupplier isLeading, ControllerChannel channel, ClusterMetadata metadata, Clock clock) {
  /// Forwards requests that have no timeout of their own.
  public <Q extends ApiMessage> Route<Q> forward(Route<Q> local) {
    return forward(local, _ -> ControllerReply.DEFAULT_TIMEOUT_MS);
  }

  public <Q extends ApiMessage> Route<Q> forward(Route<Q> local, ToIntFunction<Q> timeoutMs) {
    return forward(local, timeoutMs, (_, _, _) -> true);
  }

  /// Forwards requests, and delays each response until the change is visible on this broker.
  public <Q extends ApiMessage> Route<Q> forward(
      Route<Q> local, ToIntFunction<Q> timeoutMs, ForwardedToController.Visibility<Q> visibility) {
    return new Route<>(
        new ForwardedToController<>(local.handler(), this, timeoutMs, visibility), local.guard());
  }

  /// For changes that a client expects this broker to enforce as soon as it has the response.
  public <Q extends ApiMessage> Route<Q> forwardAndEnforce(Route<Q> local) {
    return forward(
        local,
        _ -> ControllerReply.DEFAULT_TIMEOUT_MS,
        ForwardedToController.Visibility.inLatest());
  }
}
