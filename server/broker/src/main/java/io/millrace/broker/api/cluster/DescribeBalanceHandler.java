package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ControllerReply;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.controller.balance.Balancer;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeBalanceRequest;
import io.millrace.protocol.message.DescribeBalanceResponse;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.Optional;

/// Describes the balancer's plan and progress. An API of Millrace's own.
public final class DescribeBalanceHandler implements ApiHandler<DescribeBalanceRequest> {
  private final Balancer balancer;
  private final Clock clock;

  DescribeBalanceHandler(Balancer balancer, Clock clock) {
    this.balancer = balancer;
    this.clock = clock;
  }

  @Override
  public ApiKey api() {
    return ApiKey.DESCRIBE_BALANCE;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(response(new Outcome(error, error.message())));
  }

  @Override
  public Reply handle(DescribeBalanceRequest request, RequestContext context) {
    Deadline deadline = clock.deadlineIn(Duration.ofMillis(ControllerReply.DEFAULT_TIMEOUT_MS));
    return new Reply.Later(() -> describe(request.maxMoves(), deadline));
  }

  private ApiMessage describe(int maxMoves, Deadline deadline) throws InterruptedException {
    try {
      DescribeBalanceResponse all = balancer.describe(deadline);
      return all.toBuilder()
          .moves(all.moves().subList(0, Math.clamp(maxMoves, 0, all.moves().size())))
          .build();
    } catch (CommandFailedException e) {
      return response(new Outcome(e.error(), String.valueOf(e.getMessage())));
    }
  }

  private static ApiMessage response(Outcome outcome) {
    return DescribeBalanceResponse.builder()
        .errorCode(outcome.error().code())
        .errorMessage(outcome.isDone() ? null : outcome.message())
        .build();
  }
}
