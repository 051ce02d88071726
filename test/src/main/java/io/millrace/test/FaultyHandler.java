package io.millrace.test;

import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Followers;
import io.millrace.listeners.request.HandlerDecorator;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiVersionsRequest;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.test.Faults.Fault;
import java.io.IOException;

/// Injects faults into requests before they reach their handler.
final class FaultyHandler<Q extends ApiMessage> implements HandlerDecorator<Q> {
  /// The client id that the test broker uses to inspect itself. Its requests are exempt from
  /// faults.
  static final String OBSERVER = "millrace-test-observer";

  private final ApiHandler<Q> inner;
  private final Faults faults;
  private final Clock clock;

  FaultyHandler(ApiHandler<Q> inner, Faults faults, Clock clock) {
    this.inner = inner;
    this.faults = faults;
    this.clock = clock;
  }

  @Override
  public ApiHandler<Q> handler() {
    return inner;
  }

  @Override
  public Reply handle(Q request, RequestContext context) throws IOException, InterruptedException {
    if (isFromBroker(request, context) || context.clientId().equals(OBSERVER)) {
      return inner.handle(request, context);
    }
    Faults.Taken taken = faults.take(api(), clock);
    if (taken == null) {
      return inner.handle(request, context);
    }
    return switch (taken.fault()) {
      case Fault.Refusal(ErrorCode error) ->
          ErrorResponses.of(request, error)
              .or(() -> inner.failure(error, context.version()))
              .<Reply>map(Reply.Now::new)
              .orElseGet(() -> new Reply.Close("the test refuses it with " + error));
      case Fault.Delay _ -> {
        faults.await(clock, taken);
        yield inner.handle(request, context);
      }
      case Fault.Disconnect() -> new Reply.Close("the test injected a disconnect");
      case Fault.LostResponse() -> {
        drop(inner.handle(request, context));
        yield new Reply.Close("the test injected a lost response");
      }
    };
  }

  /// Faults are meant for clients, but brokers also send two of the client APIs.
  private static boolean isFromBroker(ApiMessage request, RequestContext context) {
    return (request instanceof FetchRequest fetch && Followers.idOf(fetch) >= 0)
        || (request instanceof ApiVersionsRequest && context.clientId().matches("node-\\d+"));
  }

  private static void drop(Reply reply) throws IOException {
    switch (reply) {
      case Reply.Now now -> now.response().close();
      case Reply.Later(var answer) -> answer.abandon();
      case Reply.Silent _, Reply.Close _ -> {}
    }
  }
}
