package io.millrace.listeners.route;

import io.millrace.listeners.access.Authorizer;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.protocol.ApiMessage;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// An API as a listener serves it: its handler, and the guard that authorizes its requests.
/// Listeners take only routes, so an API cannot be served without a decision about its permissions.
public record Route<Q extends ApiMessage>(ApiHandler<Q> handler, Guard<Q> guard) {
  /// Returns this route with a check or a wait of its own between the guard and the handler.
  public Route<Q> wrap(UnaryOperator<ApiHandler<Q>> wrapper) {
    return new Route<>(wrapper.apply(handler), guard);
  }

  /// Like [#wrap], for decorators that fit every API.
  @SuppressWarnings("unchecked") // the requests of one API are of one class
  public Route<Q> decorate(UnaryOperator<ApiHandler<?>> decorator) {
    ApiHandler<?> decorated = decorator.apply(handler);
    if (decorated.api() != handler.api()) {
      throw new IllegalArgumentException(
          "a decorator of " + handler.api() + " handles " + decorated.api());
    }
    return new Route<>((ApiHandler<Q>) decorated, guard);
  }

  /// Returns the handler behind its guard, or the bare handler if ACLs are off.
  public ApiHandler<Q> protect(Optional<Authorizer> authorizer) {
    return authorizer.map(each -> guard.protect(handler, each)).orElse(handler);
  }

  /// Returns the handlers without their guards, for the requests of a node to itself.
  public static List<ApiHandler<?>> unguarded(List<Route<?>> routes) {
    return routes.stream().<ApiHandler<?>>map(Route::handler).toList();
  }
}
