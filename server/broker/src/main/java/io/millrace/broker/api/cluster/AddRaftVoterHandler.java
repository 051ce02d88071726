package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ControllerReply;
import io.millrace.broker.api.LocalController;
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
import io.millrace.protocol.message.AddRaftVoterRequest;
import io.millrace.protocol.message.AddRaftVoterResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.util.Optional;
import java.util.regex.Pattern;

/// Adds a voter to the metadata quorum (KIP-853). Responds once the voters have committed the
/// change.
///
/// Versions: 1 lets the client ask for an earlier response. That is ignored: the client could not
/// tell it from a fast commit.
public final class AddRaftVoterHandler implements ApiHandler<AddRaftVoterRequest> {

  /// An empty host, and the spellings of `0.0.0.0` and `::`.
  private static final Pattern WILDCARD = Pattern.compile("\\[?[0.:]*]?");

  private final String clusterId;
  private final Addition addition;
  private final Clock clock;

  @FunctionalInterface
  private interface Addition {
    void add(Quorum.Voter voter, Deadline deadline)
        throws CommandFailedException, InterruptedException;
  }

  public AddRaftVoterHandler(String clusterId, Quorum quorum, Clock clock) {
    this(clusterId, clock, quorum::addVoter);
  }

  AddRaftVoterHandler(LocalController local) {
    this(local.clusterId(), local.clock(), new VoterAdmission(local)::add);
  }

  private AddRaftVoterHandler(String clusterId, Clock clock, Addition addition) {
    this.clusterId = clusterId;
    this.addition = addition;
    this.clock = clock;
  }

  @Override
  public ApiKey api() {
    return ApiKey.ADD_RAFT_VOTER;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(response(new Outcome(error, error.message())));
  }

  @Override
  public Reply handle(AddRaftVoterRequest request, RequestContext context) {
    String theirs = request.clusterId();
    if (theirs != null && !theirs.equals(clusterId)) {
      return new Reply.Now(response(ControllerReply.foreign(theirs, clusterId)));
    }
    if (request.voterId() < 0 || request.listeners().isEmpty()) {
      return new Reply.Now(
          response(
              new Outcome(
                  ErrorCode.INVALID_REQUEST,
                  "A voter needs a non-negative id and the address of its controller listener")));
    }
    AddRaftVoterRequest.Listener listener = request.listeners().getFirst();
    if (WILDCARD.matcher(listener.host()).matches()) {
      return new Reply.Now(
          response(
              new Outcome(
                  ErrorCode.INVALID_VOTER_KEY,
                  "'%s' is a wildcard address. Give the host at which the other voters reach node %d"
                      .formatted(listener.host(), request.voterId()))));
    }
    Quorum.Voter voter =
        new Quorum.Voter(
            request.voterId(),
            // A node identifies itself by its node id only. With the directory id that Kafka's tool
            // sends, it would be a different voter.
            Uuid.ZERO,
            listener.name(),
            listener.host(),
            listener.port());
    Deadline deadline =
        clock.deadlineIn(
            ControllerReply.within(
                request.timeoutMs() > 0
                    ? request.timeoutMs()
                    : ControllerReply.DEFAULT_TIMEOUT_MS));
    return new Reply.Later(() -> add(voter, deadline));
  }

  private ApiMessage add(Quorum.Voter voter, Deadline deadline) throws InterruptedException {
    try {
      addition.add(voter, deadline);
      return response(Outcome.DONE);
    } catch (CommandFailedException e) {
      return response(new Outcome(e.error(), String.valueOf(e.getMessage())));
    }
  }

  private static ApiMessage response(Outcome outcome) {
    return AddRaftVoterResponse.builder()
        .errorCode(outcome.error().code())
        .errorMessage(outcome.isDone() ? null : outcome.message())
        .build();
  }
}
