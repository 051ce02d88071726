package io.millrace.broker.api.cluster;

import io.millrace.broker.api.LocalController;
import io.millrace.host.Deadline;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Adds a voter, unless the metadata show that it would displace a running node or was removed, or
/// a broker cannot use it.
record VoterAdmission(LocalController controller) {
  /// A broker that was restarted to become a voter is fenced within this time.
  private static final Duration FENCING_WAIT = Duration.ofSeconds(10);

  void add(Quorum.Voter voter, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    int id = voter.nodeId();
    refuseRemoved(latestImage(deadline), id, Uuid.ZERO);
    if (!isInQuorum(id)
        && persists(image -> isOnlyABroker(image, id), deadline)
        && !isInQuorum(id)) {
      throw refusal(
          "Node %d is a running broker, and no controller. Restart it with both roles, or give the new node a node.id of its own"
              .formatted(id));
    }
    Quorum.Admission admission =
        new Quorum.Admission() {
          @Override
          public void check(Quorum.Candidate candidate)
              throws CommandFailedException, InterruptedException {
            VoterAdmission.this.check(voter, candidate, deadline);
          }

          @Override
          public void checkReady(List<Quorum.Voter> addresses, long incarnation)
              throws CommandFailedException, InterruptedException {
            controller
                .brokerLinks()
                .await(addresses, incarnation, () -> brokersWithoutVote(id), deadline);
          }

          @Override
          public void confirm(Quorum.Candidate candidate)
              throws CommandFailedException, InterruptedException {
            refuseRemoved(latestImage(deadline), id, candidate.directoryId());
          }

          @Override
          public boolean isServing(int observerId) {
            return isRunning(controller.metadata().committed(), observerId);
          }
        };
    controller.runtime().quorum().addVoter(voter, admission, deadline);
  }

  private List<Integer> brokersWithoutVote(int candidate) {
    List<Integer> voters =
        controller.runtime().quorum().describe().voters().stream()
            .map(Quorum.Voter::nodeId)
            .toList();
    return controller.metadata().committed().brokers().values().stream()
        .filter(broker -> !broker.fenced())
        .map(Broker::id)
        .filter(id -> id != candidate && !voters.contains(id))
        .toList();
  }

  private void check(Quorum.Voter voter, Quorum.Candidate candidate, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    int id = voter.nodeId();
    // Commands are decided in turn: this one sees an earlier removal, and a later removal sees this
    // addition.
    refuseRemoved(latestImage(deadline), id, candidate.directoryId());
    // A node without metadata cannot be the running broker of its id, whatever addresses they have.
    // That broker would lose its place in the quorum, and so its metadata.
    if (candidate.isEmpty() && persists(image -> isRunning(image, id), deadline)) {
      throw refusal(
          "Node %d is a running broker, but the node at %s:%d has a new directory. Give that one a node.id of its own, or try again if the broker has just stopped"
              .formatted(id, voter.host(), voter.port()));
    }
  }

  /// Throws unless this node leads: the metadata of another may be out of date.
  private ClusterImage latestImage(Deadline deadline)
      throws CommandFailedException, InterruptedException {
    return controller
        .runtime()
        .submit(situation -> Decision.unchanged(situation.image()), deadline);
  }

  private static void refuseRemoved(ClusterImage image, int id, Uuid directoryId)
      throws CommandFailedException {
    if (image.broker(id).filter(each -> each.mode() == BrokerMode.REMOVED).isPresent()) {
      throw refusal(
          "Node %d is being removed. Finish that with 'millrace cluster remove %d' first"
              .formatted(id, id));
    }
    var removed = image.nodes().removed().get(id);
    if (removed != null && removed.logDirs().contains(directoryId)) {
      throw refusal(
          "Node %d was removed from this cluster. Empty its data directories to add it as a new node"
              .formatted(id));
    }
  }

  /// Whether a condition holds for longer than it takes to fence a stopped broker.
  private boolean persists(Predicate<ClusterImage> condition, Deadline deadline)
      throws InterruptedException {
    ClusterImage now = controller.metadata().committed();
    return condition.test(now)
        && !controller
            .metadata()
            .awaitInForce(
                image -> image.offset() > now.offset() && !condition.test(image),
                deadline.earlier(controller.clock().deadlineIn(FENCING_WAIT)));
  }

  private static boolean isRunning(ClusterImage image, int id) {
    return image.broker(id).filter(broker -> !broker.fenced()).isPresent();
  }

  private static boolean isOnlyABroker(ClusterImage image, int id) {
    return isRunning(image, id) && !image.nodes().controllers().containsKey(id);
  }

  private boolean isInQuorum(int id) {
    Quorum.Description now = controller.runtime().quorum().describe();
    return Stream.concat(now.replicas().stream(), now.observers().stream())
        .anyMatch(each -> each.nodeId() == id);
  }

  private static CommandFailedException refusal(String reason) {
    return new CommandFailedException(ErrorCode.INVALID_VOTER_KEY, reason);
  }
}
