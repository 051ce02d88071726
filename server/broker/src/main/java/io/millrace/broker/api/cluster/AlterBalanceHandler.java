package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ControllerReply;
import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.balance.Balancer;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.partition.CancelMoves;
import io.millrace.metadata.controller.partition.SetBrokerMode;
import io.millrace.metadata.controller.partition.Unpin;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.message.AlterBalanceRequest;
import io.millrace.protocol.message.AlterBalanceResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.util.Optional;
import java.util.function.Function;

/// Takes an operator's orders for the balancer. An API of Millrace's own.
public final class AlterBalanceHandler implements ApiHandler<AlterBalanceRequest> {
  private static final byte SET_MODE = 0;
  private static final byte CANCEL = 1;
  private static final byte UNPIN = 2;

  private final ControllerReply replies;
  private final Balancer balancer;
  private final ControllerRuntime controller;

  AlterBalanceHandler(ControllerRuntime controller, Balancer balancer, Clock clock) {
    this.replies = new ControllerReply(controller, clock);
    this.balancer = balancer;
    this.controller = controller;
  }

  @Override
  public ApiKey api() {
    return ApiKey.ALTER_BALANCE;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(response(new Outcome(error, error.message())));
  }

  @Override
  public Reply handle(AlterBalanceRequest request, RequestContext context) {
    Optional<BrokerMode> mode = BrokerMode.forId(request.mode());
    if (request.action() == SET_MODE && mode.isPresent()) {
      return propose(
          situation -> setMode(situation, request.brokerId(), mode.get()), outcome -> outcome);
    }
    return switch (request.action()) {
      case CANCEL -> propose(new CancelMoves(_ -> true), _ -> Outcome.DONE);
      case UNPIN -> propose(new Unpin(request.topic()), outcome -> outcome);
      default ->
          new Reply.Now(
              response(
                  Outcome.failed(
                      ErrorCode.INVALID_REQUEST,
                      "Action %d with mode %d is unknown"
                          .formatted(request.action(), request.mode()))));
    };
  }

  /// Looks at the quorum during the decision, so that [VoterAdmission] cannot come in between.
  private Decision<Outcome> setMode(Situation situation, int broker, BrokerMode mode) {
    // A removed node stops for good, and the quorum could then lack the majority to take its vote.
    // In this order, because an addition ends only after the node has its vote.
    if (mode == BrokerMode.REMOVED && controller.quorum().isAdding(broker)) {
      String problem = "node %d is being added as a voter. Try again".formatted(broker);
      return Decision.unchanged(Outcome.failed(ErrorCode.REQUEST_TIMED_OUT, problem));
    }
    if (mode == BrokerMode.REMOVED
        && controller.quorum().describe().voters().stream()
            .anyMatch(each -> each.nodeId() == broker)) {
      String problem =
          "node %d is a voter: 'millrace cluster remove %d' takes its vote first"
              .formatted(broker, broker);
      return Decision.unchanged(Outcome.failed(ErrorCode.INVALID_REQUEST, problem));
    }
    return new SetBrokerMode(broker, mode).decide(situation);
  }

  private <A> Reply propose(Command<A> command, Function<A, Outcome> outcome) {
    return replies.propose(
        command,
        ControllerReply.DEFAULT_TIMEOUT_MS,
        answer -> {
          balancer.hurry();
          return response(outcome.apply(answer));
        },
        AlterBalanceHandler::response);
  }

  private static ApiMessage response(Outcome outcome) {
    return AlterBalanceResponse.builder()
        .errorCode(outcome.error().code())
        .errorMessage(outcome.isDone() ? null : outcome.message())
        .build();
  }
}
