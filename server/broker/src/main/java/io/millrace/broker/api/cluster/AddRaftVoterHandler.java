package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ControllerReply;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AddRaftVoterRequest;
import io.millrace.protocol.message.AddRaftVoterResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Adds a voter to the metadata quorum (KIP-853). Responds once the voters have committed the
/// change.
///
/// Versions: 1 lets the client ask for an earlier response. That is ignored: the client could not
/// tell it from a fast commit.
public final class AddRaftVoterHandler implements ApiHandler<AddRaftVoterRequest> {
  /// A broker that was restarted to become a voter is fenced within this time.
  private static final Duration FENCING_WAIT = Duration.ofSeconds(10);

  private static final Duration REMOVAL_WAIT = Duration.ofSeconds(2);

  /// An empty host, and the spellings of `0.0.0.0` and `::`.
  private static final Pattern WILDCARD = Pattern.compile("\\[?[0.:]*]?");

  private final String clusterId;
  private final ClusterMetadata metadata;
  private final Quorum quorum;
  private final Clock clock;

  public AddRaftVoterHandler(String clusterId, Quorum quorum, Clock clock) {
    this(clusterId, quorum, new ClusterMetadata(() -> ClusterImage.EMPTY, clock), clock);
  }

  AddRaftVoterHandler(String clusterId, Quorum quorum, ClusterMetadata metadata, Clock clock) {
    this.metadata = metadata;
    this.clusterId = clusterId;
    this.quorum = quorum;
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
      awaitFreeId(voter.nodeId(), deadline.earlier(clock.deadlineIn(FENCING_WAIT)));
      refuseRemoved(voter.nodeId());
      Quorum.Candidate candidate = quorum.ask(voter, deadline);
      refuseRemovedDirectory(voter.nodeId(), candidate.directoryId());
      if (candidate.isEmpty()) {
        awaitFencing(voter, deadline.earlier(clock.deadlineIn(FENCING_WAIT)));
      }
      if (metadata.committed().mode(voter.nodeId()).isLeaving()) {
        // A removal may be at its last step. Once the addition runs, that step is refused.
        clock.sleep(REMOVAL_WAIT);
      }
      refuseRemoved(voter.nodeId());
      quorum.addVoter(voter, deadline);
      return response(Outcome.DONE);
    } catch (CommandFailedException e) {
      return response(new Outcome(e.error(), String.valueOf(e.getMessage())));
    }
  }

  /// A new node with the id of a running broker has to stop, and the quorum would miss its vote.
  private void awaitFreeId(int id, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    ClusterImage now = metadata.committed();
    if (!isOnlyABroker(now, id) || isInQuorum(id)) {
      return;
    }
    boolean isFree =
        metadata.awaitInForce(
            image -> image.offset() > now.offset() && !isOnlyABroker(image, id), deadline);
    if (!isFree && !isInQuorum(id)) {
      throw new CommandFailedException(
          ErrorCode.INVALID_VOTER_KEY,
          "Node %d is a running broker, and no controller. Restart it with both roles, or give the new node a node.id of its own"
              .formatted(id));
    }
  }

  /// The node would exit once it had the metadata, and the quorum would miss its vote.
  private void refuseRemoved(int id) throws CommandFailedException {
    if (metadata
        .committed()
        .broker(id)
        .filter(each -> each.mode() == BrokerMode.REMOVED)
        .isPresent()) {
      throw new CommandFailedException(
          ErrorCode.INVALID_VOTER_KEY,
          "Node %d is being removed. Finish that with 'millrace cluster remove %d' first"
              .formatted(id, id));
    }
  }

  /// The node would exit when it tried to register.
  private void refuseRemovedDirectory(int id, Uuid directoryId) throws CommandFailedException {
    var removed = metadata.committed().nodes().removed().get(id);
    if (removed != null && removed.logDirs().contains(directoryId)) {
      throw new CommandFailedException(
          ErrorCode.INVALID_VOTER_KEY,
          "Node %d was removed from this cluster. Empty its data directories to add it as a new node"
              .formatted(id));
    }
  }

  /// A node without metadata cannot be the running broker of its id, whatever addresses they have.
  /// That broker would lose its place in the quorum, and so its metadata.
  private void awaitFencing(Quorum.Voter voter, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    int id = voter.nodeId();
    ClusterImage now = metadata.committed();
    if (isRunning(now, id)
        && !metadata.awaitInForce(
            image -> image.offset() > now.offset() && !isRunning(image, id), deadline)) {
      throw new CommandFailedException(
          ErrorCode.INVALID_VOTER_KEY,
          "Node %d is a running broker, but the node at %s:%d has a new directory. Give that one a node.id of its own, or try again if the broker has just stopped"
              .formatted(id, voter.host(), voter.port()));
    }
  }

  private static boolean isRunning(ClusterImage image, int id) {
    return image.broker(id).filter(broker -> !broker.fenced()).isPresent();
  }

  private static boolean isOnlyABroker(ClusterImage image, int id) {
    return isRunning(image, id) && !image.nodes().controllers().containsKey(id);
  }

  private boolean isInQuorum(int id) {
    Quorum.Description now = quorum.describe();
    return Stream.concat(now.replicas().stream(), now.observers().stream())
        .anyMatch(each -> each.nodeId() == id);
  }

  private static ApiMessage response(Outcome outcome) {
    return AddRaftVoterResponse.builder()
        .errorCode(outcome.error().code())
        .errorMessage(outcome.isDone() ? null : outcome.message())
        .build();
  }
}
