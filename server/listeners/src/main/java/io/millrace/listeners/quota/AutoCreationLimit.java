package io.millrace.listeners.quota;

import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.HandlerDecorator;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.message.MetadataRequest;
import java.io.IOException;

/// Applies `controller_mutation_rate` to topics that a Metadata request auto-creates. A topic over
/// the quota is reported as unknown for now, and clients retry. The connection is not paused,
/// because it also carries the records of other topics.
record AutoCreationLimit(
    ApiHandler<MetadataRequest> handler, ClientQuotas quotas, Mutations mutations)
    implements HandlerDecorator<MetadataRequest> {
  private static final QuotaKey KEY = QuotaKey.CONTROLLER_MUTATION_RATE;

  @Override
  public Reply handle(MetadataRequest request, RequestContext context)
      throws IOException, InterruptedException {
    Meter meter = quotas.meter(KEY, context.caller().principal(), context.clientId());
    if (meter == null) {
      return handler.handle(request, context);
    }
    MutationCharge charge = MutationCharge.of(meter, mutations.expected(request), false);
    try {
      if (charge.refused().isEmpty()) {
        return handler.handle(request, context);
      }
      quotas.noteRefused(
          KEY, context.caller().address().host(), "a topic on first use", meter.perSecond());
      if (!charge.admitted().isEmpty()) {
        var topics =
            charge.admitted().keySet().stream()
                .map(name -> MetadataRequest.MetadataRequestTopic.builder().name(name).build())
                .toList();
        var _ = handler.handle(request.toBuilder().topics(topics).build(), context);
      }
      return handler.handle(request.toBuilder().allowAutoTopicCreation(false).build(), context);
    } finally {
      charge.settle(mutations.createdOnFirstUse(charge.admitted().keySet()));
    }
  }
}
