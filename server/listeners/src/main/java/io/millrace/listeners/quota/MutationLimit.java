package io.millrace.listeners.quota;

import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.HandlerDecorator;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;

/// Limits how fast clients create and delete partitions (KIP-599). Each topic over the quota is
/// rejected, and Kafka's clients retry it automatically. Requests of versions without an error for
/// that are executed in full, and the next request is delayed.
record MutationLimit<Q extends ApiMessage>(
    ApiHandler<Q> handler, ClientQuotas quotas, Mutations mutations)
    implements HandlerDecorator<Q> {
  private static final QuotaKey KEY = QuotaKey.CONTROLLER_MUTATION_RATE;

  @Override
  @SuppressWarnings("unchecked") // a part of a request is of the same class
  public Reply handle(Q request, RequestContext context) throws IOException, InterruptedException {
    Meter meter = quotas.meter(KEY, context.caller().principal(), context.clientId());
    if (meter == null) {
      return handler.handle(request, context);
    }
    boolean lacksError = Mutations.lacksError(request, context.version());
    MutationCharge charge = MutationCharge.of(meter, mutations.expected(request), lacksError);
    ApiMessage refusal =
        Mutations.refusal(
            mutations.only(request, charge.refused()::contains),
            ErrorCode.THROTTLING_QUOTA_EXCEEDED);
    Q rest = (Q) mutations.only(request, name -> !charge.refused().contains(name));
    return handler
        .handle(rest, context)
        .map(
            response -> {
              charge.settle(mutations.done(rest, response, charge.admitted()));
              if (!charge.refused().isEmpty() || (lacksError && meter.debt().isPositive())) {
                quotas.noteThrottled(KEY);
                context.usage().throttle(meter.debt());
              }
              return Mutations.joined(response, refusal);
            });
  }
}
