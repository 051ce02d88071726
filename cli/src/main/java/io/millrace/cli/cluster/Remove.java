package io.millrace.cli.cluster;

import io.millrace.client.admin.DeletedTopic;
import io.millrace.client.error.ClientException;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.ops.cluster.VoterSilence;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.DescribeQuorumResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace cluster remove`: takes a node out of the cluster. Every step can be repeated, so
/// running the command again finishes an interrupted removal.
@Command(
    name = "remove",
    description = "Drains a node, takes its vote, stops it, and unregisters it.",
    mixinStandardHelpOptions = true)
final class Remove extends AdminCommand {
  static final Duration QUORUM_TIMEOUT = Duration.ofSeconds(10);

  /// A controller that has not responded for this long has stopped.
  private static final long SILENCE_MS = 3_000;

  private static final int POLLS_UNTIL_HINT = 60;
  private static final int POLLS_FOR_OBSERVER = 20;
  private static final int MAX_NAMES = 10;

  @Parameters(paramLabel = "ID", description = "The node to remove.")
  private int node;

  @Mixin private final Confirmation confirmation = new Confirmation();

  /// The deleted topics that a warning has named. More may be deleted during the drain.
  private final Set<String> namedTopics = new HashSet<>();

  @Override
  protected int exitCode() {
    return confirmation.exitCode();
  }

  @Override
  protected void run(ClusterOperations client, PrintWriter out)
      throws IOException, InterruptedException {
    Retries retries = retries();
    client.discoverBrokers();
    Optional<BrokerState> broker = BrokerState.find(client, retries, node);
    DescribeQuorumResponse.PartitionData quorum = retries.get(() -> quorum(client));
    boolean isInQuorum = inQuorum(quorum).isPresent();
    requireOtherVoter(quorum);
    boolean needsDrain = broker.filter(each -> each.mode() != BrokerMode.REMOVED).isPresent();
    if (needsDrain) {
      checkDrain(client, out);
    }
    if (!confirm(client, broker, quorum, needsDrain, out)) {
      return;
    }
    boolean isBroker = needsDrain ? tryStartDrain(client, retries, out) : broker.isPresent();
    boolean isListed = isBroker || isInQuorum;
    // A controller whose vote was taken may have only its registration, which brokers do not list.
    if (!isListed && !retries.get(() -> client.unregisterController(node))) {
      throw new IOException("there is no node " + node);
    }
    if (isBroker) {
      // An undelete can give replicas back to a broker whose removal was interrupted.
      Drain.awaitEmpty(client, retries, node, out, err());
      IntactCopies.warnOfKeptRecords(client, node, out);
      warnOfDeletedTopics(client, out);
    }
    // Somebody may have made it a voter during the drain.
    boolean wasVoter = takeVote(client, retries, out);
    if (!isListed || (wasVoter && broker.filter(BrokerState::isFenced).isEmpty())) {
      awaitObserver(client, retries);
    }
    if (isBroker) {
      // Somebody may have cancelled the drain while the vote was taken.
      Drain.awaitEmpty(client, retries, node, out, err());
      retries.run(() -> client.setMode(node, BrokerMode.REMOVED));
    }
    awaitStop(client, retries, isBroker, out);
    if (broker.isEmpty() && BrokerState.find(client, retries, node).isPresent()) {
      // The operator has restarted the controller with both roles, and it was not drained.
      throw changed("has registered as a broker");
    }
    retries.run(() -> client.removeVoter(node));
    retries.run(() -> client.unregister(node));
    out.printf("node %d is removed%n", node);
  }

  /// Asks again for as long as what the last question has said no longer holds.
  private boolean confirm(
      ClusterOperations client,
      Optional<BrokerState> broker,
      DescribeQuorumResponse.PartitionData quorum,
      boolean needsDrain,
      PrintWriter out)
      throws IOException, InterruptedException {
    Confirmation.Plan plan =
        () ->
            broker.isPresent() || inQuorum(quorum).isPresent()
                ? describe(client, quorum, needsDrain)
                : "unregister node %d, if it is a stopped controller: no broker or voter has this id"
                    .formatted(node);
    if (!confirmation.confirm(client, plan)) {
      return false;
    }
    if (!confirmation.hasAsked()) {
      return true;
    }
    DescribeQuorumResponse.PartitionData later = retries().get(() -> quorum(client));
    requireSameNode(broker, quorum, BrokerState.find(client, retries(), node), later);
    requireOtherVoter(later);
    boolean hasNewWarning = needsDrain && checkDrain(client, out);
    boolean leavesOtherVoters =
        replica(later.currentVoters()).isPresent()
            && !otherVoters(later).equals(otherVoters(quorum));
    return !(hasNewWarning || leavesOtherVoters) || confirm(client, broker, later, needsDrain, out);
  }

  private void requireOtherVoter(DescribeQuorumResponse.PartitionData quorum) throws IOException {
    if (replica(quorum.currentVoters()).isPresent() && otherVoters(quorum).isEmpty()) {
      throw new IOException(
          "node %d is the only voter: add another with 'millrace cluster add-voter' first"
              .formatted(node));
    }
  }

  private List<Integer> otherVoters(DescribeQuorumResponse.PartitionData quorum) {
    return quorum.currentVoters().stream()
        .map(DescribeQuorumResponse.ReplicaState::replicaId)
        .filter(id -> id != node)
        .sorted()
        .toList();
  }

  /// Refuses a drain that would lose records. Returns whether it has named more deleted topics.
  private boolean checkDrain(ClusterOperations client, PrintWriter out)
      throws IOException, InterruptedException {
    IntactCopies.require(client, node, out);
    return warnOfDeletedTopics(client, out);
  }

  /// While the question was open, the node may have come back, or another may have taken its id.
  private void requireSameNode(
      Optional<BrokerState> broker,
      DescribeQuorumResponse.PartitionData quorum,
      Optional<BrokerState> now,
      DescribeQuorumResponse.PartitionData later)
      throws IOException {
    if (broker.isEmpty() && now.isPresent()) {
      throw changed("has registered as a broker");
    }
    if (!isUp(broker, quorum) && isUp(now, later)) {
      throw changed("has started");
    }
    if (broker.isEmpty() && inQuorum(quorum).isEmpty() && inQuorum(later).isPresent()) {
      throw changed("has joined the quorum");
    }
    Optional<String> address = broker.flatMap(BrokerState::address);
    if (address.isPresent()
        && !now.flatMap(BrokerState::address).or(() -> address).equals(address)) {
      throw changed("has got another address");
    }
    Optional<Uuid> directory = voterDirectory(quorum);
    if (directory.isPresent() && !voterDirectory(later).or(() -> directory).equals(directory)) {
      throw changed("has got another data directory");
    }
  }

  private IOException changed(String how) {
    return new IOException(
        "node %d %s since this command began, and is not removed: run 'millrace cluster remove %d' again if it is the right node"
            .formatted(node, how, node));
  }

  private Optional<DescribeQuorumResponse.ReplicaState> inQuorum(
      DescribeQuorumResponse.PartitionData quorum) {
    return replica(quorum.currentVoters()).or(() -> replica(quorum.observers()));
  }

  private boolean isUp(Optional<BrokerState> broker, DescribeQuorumResponse.PartitionData quorum) {
    if (broker.isPresent()) {
      return !broker.get().isFenced();
    }
    return quorum.leaderId() == node
        || inQuorum(quorum)
            .filter(each -> VoterSilence.millis(quorum, each) < SILENCE_MS)
            .isPresent();
  }

  private Optional<Uuid> voterDirectory(DescribeQuorumResponse.PartitionData quorum) {
    return replica(quorum.currentVoters())
        .map(DescribeQuorumResponse.ReplicaState::replicaDirectoryId);
  }

  /// Returns false if the node is no voter.
  private boolean takeVote(ClusterOperations client, Retries retries, PrintWriter out)
      throws IOException, InterruptedException {
    DescribeQuorumResponse.PartitionData quorum = retries.get(() -> quorum(client));
    if (replica(quorum.currentVoters()).isEmpty()) {
      return false;
    }
    retries.run(
        () -> {
          RemainingVoters.requireMajorityWithout(node, () -> quorum(client), Retries::pause);
          var _ = client.removeVoter(node);
        });
    out.println(RemoveVoter.outcome(client, node, RemoveVoter.voters(quorum)));
    out.flush();
    return true;
  }

  /// Returns false for a broker that was unregistered already, while partitions still name it.
  private boolean tryStartDrain(ClusterOperations client, Retries retries, PrintWriter out)
      throws IOException, InterruptedException {
    try {
      retries.run(() -> client.setMode(node, BrokerMode.DRAINING));
      return true;
    } catch (ClusterOperations.RefusedException e) {
      if (e.error() != ErrorCode.BROKER_ID_NOT_REGISTERED) {
        throw e;
      }
      out.printf(
          "broker %d was unregistered already, and cannot be drained: 'millrace cluster status' lists the partitions that miss it, and 'millrace cluster move' assigns them to others%n",
          node);
      out.flush();
      return false;
    }
  }

  /// Returns whether there were any that no earlier warning has named.
  private boolean warnOfDeletedTopics(ClusterOperations client, PrintWriter out)
      throws IOException, InterruptedException {
    List<String> names =
        retries().get(() -> deletedTopics(client)).stream()
            .map(DeletedTopic::name)
            .filter(namedTopics::add)
            .toList();
    if (!names.isEmpty()) {
      out.printf(
          "deleted topics are not moved, and cannot be undeleted if node %d has their only replicas: %s%s%n",
          node,
          Printable.message(String.join(", ", names.subList(0, Math.min(names.size(), MAX_NAMES)))),
          names.size() > MAX_NAMES ? " and more ('millrace topic list --deleted')" : "");
      out.flush();
    }
    return !names.isEmpty();
  }

  private static List<DeletedTopic> deletedTopics(ClusterOperations client) throws IOException {
    try {
      return client.deletedTopics();
    } catch (ClientException.TimedOut e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private String describe(
      ClusterOperations client, DescribeQuorumResponse.PartitionData quorum, boolean needsDrain)
      throws IOException, InterruptedException {
    List<String> steps = new ArrayList<>();
    if (needsDrain) {
      steps.add(Drain.describe(client, retries(), node));
    }
    if (replica(quorum.currentVoters()).isPresent()) {
      steps.add("take its vote (voters left: %d)".formatted(quorum.currentVoters().size() - 1));
    }
    steps.add(needsDrain ? "stop and unregister it" : "unregister it once it has stopped");
    return "remove node %d for good: %s".formatted(node, String.join("; ", steps));
  }

  /// A former voter that runs asks to become an observer. Until then it looks as if it had stopped.
  private void awaitObserver(ClusterOperations client, Retries retries)
      throws IOException, InterruptedException {
    for (int polls = 0;
        polls < POLLS_FOR_OBSERVER
            && replica(retries.get(() -> quorum(client)).observers()).isEmpty();
        polls++) {
      Retries.pause();
    }
  }

  /// A broker stops by itself. A node that is only a controller has to be stopped by the operator.
  private void awaitStop(
      ClusterOperations client, Retries retries, boolean isBroker, PrintWriter out)
      throws IOException, InterruptedException {
    for (int polls = 0; retries.get(() -> isRunning(client)); polls++) {
      if (polls == (isBroker ? POLLS_UNTIL_HINT : 0)) {
        out.printf("stop node %d now; waiting until it has stopped%n", node);
        out.flush();
      }
      Retries.pause();
    }
  }

  private boolean isRunning(ClusterOperations client) throws IOException {
    if (Drain.find(client.balance(0), node).filter(each -> !each.isFenced()).isPresent()) {
      return true;
    }
    DescribeQuorumResponse.PartitionData quorum = quorum(client);
    return replica(quorum.observers())
        .filter(each -> VoterSilence.millis(quorum, each) < SILENCE_MS)
        .isPresent();
  }

  private Optional<DescribeQuorumResponse.ReplicaState> replica(
      List<DescribeQuorumResponse.ReplicaState> replicas) {
    return replicas.stream().filter(each -> each.replicaId() == node).findFirst();
  }

  static DescribeQuorumResponse.PartitionData quorum(ClusterOperations client) throws IOException {
    return client.quorum(QUORUM_TIMEOUT).topics().getFirst().partitions().getFirst();
  }
}
