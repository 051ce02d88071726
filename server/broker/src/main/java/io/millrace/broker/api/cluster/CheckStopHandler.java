package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ControllerReply;
import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.partition.CheckStop;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.CheckStopRequest;
import io.millrace.protocol.message.CheckStopResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Says whether the cluster stays available if a node stops now. An API of Millrace's own.
public final class CheckStopHandler implements ApiHandler<CheckStopRequest> {
  /// A voter that has not been caught up for this long does not count.
  private static final long MAX_LAG_MS = 2_000;

  private final ControllerRuntime controller;
  private final Clock clock;

  CheckStopHandler(ControllerRuntime controller, Clock clock) {
    this.controller = controller;
    this.clock = clock;
  }

  @Override
  public ApiKey api() {
    return ApiKey.CHECK_STOP;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(response(new Outcome(error, error.message())));
  }

  @Override
  public Reply handle(CheckStopRequest request, RequestContext context) {
    int node = request.nodeId();
    return new ControllerReply(controller, clock)
        .propose(
            new CheckStop(node),
            ControllerReply.DEFAULT_TIMEOUT_MS,
            ofPartitions -> withQuorum(node, ofPartitions),
            CheckStopHandler::response);
  }

  private ApiMessage withQuorum(int node, List<String> ofPartitions) {
    Quorum.Description quorum = controller.quorum().describe();
    boolean isVoter = quorum.voters().stream().anyMatch(voter -> voter.nodeId() == node);
    if (!isVoter
        && controller.image().broker(node).isEmpty()
        && !controller.image().controllers().containsKey(node)) {
      return response(
          Outcome.failed(ErrorCode.BROKER_ID_NOT_REGISTERED, "there is no node " + node));
    }
    List<String> obstacles = new ArrayList<>(ofPartitions);
    long others =
        quorum.replicas().stream()
            .filter(voter -> voter.nodeId() != node)
            .filter(
                voter ->
                    voter.nodeId() == quorum.leaderId()
                        || clock.wallMs() - voter.lastCaughtUpMs() <= MAX_LAG_MS)
            .count();
    if (isVoter && others <= quorum.voters().size() / 2) {
      obstacles.add(
          "the metadata quorum would lose its majority: %d of its %d voters would be left"
              .formatted(others, quorum.voters().size()));
    }
    return CheckStopResponse.builder().obstacles(obstacles).build();
  }

  private static ApiMessage response(Outcome outcome) {
    return CheckStopResponse.builder()
        .errorCode(outcome.error().code())
        .errorMessage(outcome.isDone() ? null : outcome.message())
        .build();
  }
}
