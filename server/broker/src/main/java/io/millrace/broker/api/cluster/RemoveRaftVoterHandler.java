package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ControllerReply;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.RemoveRaftVoterRequest;
import io.millrace.protocol.message.RemoveRaftVoterResponse;
import java.util.Optional;

/// Removes a voter from the metadata quorum (KIP-853). Responds once the voters have committed the
/// change.
public final class RemoveRaftVoterHandler implements ApiHandler<RemoveRaftVoterRequest> {
  private final String clusterId;
  private final Quorum quorum;
  private final Clock clock;

  public RemoveRaftVoterHandler(String clusterId, Quorum quorum, Clock clock) {
    this.clusterId = clusterId;
    this.quorum = quorum;
    this.clock = clock;
  }

  @Override
  public ApiKey api() {
    return ApiKey.REMOVE_RAFT_VOTER;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(response(new Outcome(error, error.message())));
  }

  @Override
  public Reply handle(RemoveRaftVoterRequest request, RequestContext context) {
    String theirs = request.clusterId();
    if (theirs != null && !theirs.equals(clusterId)) {
      return new Reply.Now(response(ControllerReply.foreign(theirs, clusterId)));
    }
    Deadline deadline =
        clock.deadlineIn(ControllerReply.within(ControllerReply.DEFAULT_TIMEOUT_MS));
    return new Reply.Later(() -> remove(request, deadline));
  }

  private ApiMessage remove(RemoveRaftVoterRequest request, Deadline deadline)
      throws InterruptedException {
    try {
      // Voters are identified by node id alone (see AddRaftVoterHandler).
      quorum.removeVoter(request.voterId(), Uuid.ZERO, deadline);
      return response(Outcome.DONE);
    } catch (CommandFailedException e) {
      return response(new Outcome(e.error(), String.valueOf(e.getMessage())));
    }
  }

  private static ApiMessage response(Outcome outcome) {
    return RemoveRaftVoterResponse.builder()
        .errorCode(outcome.error().code())
        .errorMessage(outcome.isDone() ? null : outcome.message())
        .build();
  }
}
