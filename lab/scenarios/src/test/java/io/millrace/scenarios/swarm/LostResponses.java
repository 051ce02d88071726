package io.millrace.scenarios.swarm;

import io.millrace.broker.fixture.ClientWire.Exchange;
import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.protocol.message.ProduceResponse.TopicProduceResponse;
import java.time.Duration;
import java.util.function.LongSupplier;

/// Turns the responses to a producer into timeouts for a while, so that it retries batches that are
/// stored.
final class LostResponses implements Tap {
  private final LongSupplier nanos;
  private long untilNanos;

  LostResponses(LongSupplier nanos) {
    this.nanos = nanos;
  }

  void beginFor(Duration time) {
    untilNanos = nanos.getAsLong() + time.toNanos();
  }

  @Override
  public void sending(Exchange exchange) {
    if (exchange.request() instanceof ProduceRequest && nanos.getAsLong() < untilNanos) {
      exchange.changeAnswer(
          ProduceResponse.class,
          response ->
              response.toBuilder()
                  .responses(response.responses().stream().map(LostResponses::timedOut).toList())
                  .build());
    }
  }

  private static TopicProduceResponse timedOut(TopicProduceResponse topic) {
    return topic.toBuilder()
        .partitionResponses(
            topic.partitionResponses().stream()
                .map(each -> each.toBuilder().errorCode(ErrorCode.REQUEST_TIMED_OUT.code()).build())
                .toList())
        .build();
  }
}
