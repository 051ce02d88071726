package io.millrace.listeners.route;

import io.millrace.listeners.access.Authorizer;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.Permissions;
import io.millrace.listeners.access.ResourceType;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Authorizes the requests of one API, with the same permissions as Kafka requires. It passes the
/// allowed part of a request to the handler, and adds errors for the rest.
@FunctionalInterface
public interface Guard<Q extends ApiMessage> {
  /// Handles a request.
  ///
  /// @param asked the request and its sender
  Reply handle(Call<Q> asked) throws IOException, InterruptedException;

  /// Returns the handler behind this guard.
  default ApiHandler<Q> protect(ApiHandler<Q> handler, Authorizer authorizer) {
    return new GuardedHandler<>(handler, this, authorizer);
  }

  /// For APIs that need no permission. It never looks at the principal, so it also serves
  /// connections that have not authenticated yet.
  static <Q extends ApiMessage> Guard<Q> none() {
    return new Guard<>() {
      @Override
      public Reply handle(Call<Q> asked) throws IOException, InterruptedException {
        return asked.pass();
      }

      @Override
      public ApiHandler<Q> protect(ApiHandler<Q> handler, Authorizer authorizer) {
        return handler;
      }
    };
  }

  /// For APIs that need one permission on the cluster.
  static <Q extends ApiMessage> Guard<Q> cluster(Operation operation) {
    return asked -> asked.passWithCluster(operation);
  }

  /// For APIs that only nodes may use.
  static <Q extends ApiMessage> Guard<Q> nodesOnly() {
    return cluster(Operation.CLUSTER_ACTION);
  }

  /// A request that awaits authorization.
  ///
  /// @param rights the permissions of the sender
  /// @param handler handles the authorized part
  record Call<Q extends ApiMessage>(
      Q request, RequestContext context, Permissions rights, ApiHandler<Q> handler) {
    public short version() {
      return context.version();
    }

    /// Passes the whole request to the handler.
    public Reply pass() throws IOException, InterruptedException {
      return pass(request);
    }

    /// Passes the authorized part of the request to the handler.
    public Reply pass(Q allowed) throws IOException, InterruptedException {
      return handler.handle(allowed, context);
    }

    /// Passes the request if the client has a permission on the cluster.
    public Reply passWithCluster(Operation operation) throws IOException, InterruptedException {
      return rights.authorizeOnCluster(operation)
          ? pass()
          : refuse(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    }

    /// Likewise, for an API whose response has no top-level error.
    public Reply passWithCluster(Operation operation, Function<Q, ApiMessage> refusal)
        throws IOException, InterruptedException {
      return rights.authorizeOnCluster(operation) ? pass() : new Reply.Now(refusal.apply(request));
    }

    /// Responds with a top-level error. Closes the connection if the response has no such field.
    public Reply refuse(ErrorCode error) {
      return handler
          .failure(error, version())
          .<Reply>map(Reply.Now::new)
          .orElseGet(() -> new Reply.Close("it may not ask for " + handler.api()));
    }

    /// Likewise, with a response for the old versions that have no top-level error.
    public Reply refuse(ErrorCode error, BiFunction<Q, ErrorCode, ApiMessage> forOldVersions) {
      return new Reply.Now(
          handler.failure(error, version()).orElseGet(() -> forOldVersions.apply(request, error)));
    }

    /// Passes the request to a handler that selects topics itself, limiting it to those that the
    /// sender may describe.
    public Reply passWithKnownTopics() throws IOException, InterruptedException {
      return passWithKnownTopics(request);
    }

    /// Likewise, for a part of the request.
    public Reply passWithKnownTopics(Q allowed) throws IOException, InterruptedException {
      return handler.handle(
          allowed,
          context.seeing(topic -> rights.allows(Operation.DESCRIBE, ResourceType.TOPIC, topic)));
    }

    /// Passes the authorized elements of a list to the handler, and adds errors for the rest.
    ///
    /// @param part builds the request with only these elements
    /// @param refusal builds the response entry for a denied element
    /// @param joined adds such entries to the response
    public <E, R, A extends ApiMessage> Reply passAllowed(
        Split<E> list,
        Function<List<E>, Q> part,
        Function<E, R> refusal,
        Class<A> response,
        BiFunction<A, List<R>, A> joined)
        throws IOException, InterruptedException {
      if (list.isWhole()) {
        return pass();
      }
      List<R> refused = list.refused().stream().map(refusal).toList();
      return pass(part.apply(list.allowed()))
          .map(answer -> joined.apply(response.cast(answer), refused));
    }
  }
}
