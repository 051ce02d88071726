package io.millrace.broker.guard;

import io.millrace.broker.access.Operation;
import io.millrace.broker.access.ResourceType;
import io.millrace.broker.access.Rights;
import io.millrace.broker.request.ApiHandler;
import io.millrace.broker.request.Reply;
import io.millrace.broker.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import java.io.IOException;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Answers the requests of one API as far as their senders may ask for that.
@FunctionalInterface
interface Guard<Q extends ApiMessage> {
  /// Answers a request.
  ///
  /// @param asked the request, with who sends it
  Reply handle(Asked<Q> asked) throws IOException, InterruptedException;

  /// A request at its guard.
  ///
  /// @param rights what the sender may do
  /// @param handler answers what is let through
  record Asked<Q extends ApiMessage>(
      Q request, RequestContext context, Rights rights, ApiHandler<Q> handler) {
    short version() {
      return context.version();
    }

    /// Has the request answered as it is.
    Reply pass() throws IOException, InterruptedException {
      return pass(request);
    }

    /// Has a part of the request answered.
    Reply pass(Q allowed) throws IOException, InterruptedException {
      return handler.handle(allowed, context);
    }

    /// Has the request answered by a handler that chooses topics: of those that the sender may
    /// know.
    Reply passWithKnownTopics() throws IOException, InterruptedException {
      return passWithKnownTopics(request);
    }

    /// The same for a part of the request.
    Reply passWithKnownTopics(Q allowed) throws IOException, InterruptedException {
      return handler.handle(
          allowed,
          context.seeing(topic -> rights.could(Operation.DESCRIBE, ResourceType.TOPIC, topic)));
    }

    /// Has what is allowed of a list answered, and adds the refusal of the rest.
    ///
    /// @param part the request with only these elements of the list
    /// @param refusal what the response says of an element that is refused
    /// @param joined the response with more of that
    <E, R, A extends ApiMessage> Reply passAllowed(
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
