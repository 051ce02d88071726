package io.millrace.broker.api.controller;

import io.millrace.broker.api.ControllerReply;
import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.node.AllocateProducerIds;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.AllocateProducerIdsRequest;
import io.millrace.protocol.message.AllocateProducerIdsResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.util.Optional;

/// Reserves a block of producer ids for a broker (KIP-730).
public final class AllocateProducerIdsHandler implements ApiHandler<AllocateProducerIdsRequest> {
  private final ControllerReply replies;

  public AllocateProducerIdsHandler(ControllerRuntime controller, Clock clock) {
    this.replies = new ControllerReply(controller, clock);
  }

  @Override
  public ApiKey api() {
    return ApiKey.ALLOCATE_PRODUCER_IDS;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(error));
  }

  @Override
  public Reply handle(AllocateProducerIdsRequest request, RequestContext context) {
    return replies.propose(
        new AllocateProducerIds(request.brokerId(), request.brokerEpoch()),
        ControllerReply.DEFAULT_TIMEOUT_MS,
        block ->
            block.outcome().isDone()
                ? AllocateProducerIdsResponse.builder()
                    .producerIdStart(block.first())
                    .producerIdLen(block.count())
                    .build()
                : failed(block.outcome().error()),
        failure -> failed(failure.error()));
  }

  private static ApiMessage failed(ErrorCode error) {
    return AllocateProducerIdsResponse.builder().errorCode(error.code()).build();
  }
}
