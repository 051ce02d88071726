package io.millrace.cli.cluster;

import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeBalanceResponse.BalancedBroker;
import io.millrace.protocol.message.DescribeClusterResponse;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace cluster replicate`: raises the replication factor of topics that were created with
/// fewer brokers, including the internal topics of groups and transactions.
@Command(
    name = "replicate",
    description =
        "Raises every partition to a minimum replication factor, and waits until they are in sync.",
    mixinStandardHelpOptions = true)
final class Replicate extends AdminCommand {
  private static final int MAX_HIDDEN_POLLS = 10;

  @Option(
      names = "--factor",
      required = true,
      paramLabel = "COUNT",
      description = "The minimum replication factor.")
  private int factor;

  @Override
  protected void run(ClusterOperations client, PrintWriter out)
      throws IOException, InterruptedException {
    if (factor < 1) {
      throw usageError("--factor", "a partition has at least one replica, not " + factor);
    }
    Reassignments reassignments = new Reassignments(client, true);
    WaitingMoves waiting = new WaitingMoves(client, err());
    Set<Integer> full = waiting.fullBrokers();
    int before = -1;
    // Brokers that are missing at first are reported at once. Later they may only be restarting.
    for (ReplicatePlan plan = plan(client, reassignments, full);
        plan.lacking() > 0;
        plan = retries().get(() -> plan(client, reassignments, full))) {
      if (plan.lacking() != before) {
        out.printf("%d partitions have fewer than %d replicas in sync%n", plan.lacking(), factor);
        out.flush();
        before = plan.lacking();
      }
      List<Reassignments.Target> targets = plan.targets();
      retries().run(() -> reassignments.order(targets));
      waiting.poll();
      reassignments.pause();
    }
    requireNoHiddenReplicas(client);
    out.printf("every partition has at least %d replicas in sync%n", factor);
  }

  private ReplicatePlan plan(
      ClusterOperations client, Reassignments reassignments, Set<Integer> full) throws IOException {
    DescribeClusterResponse cluster = client.cluster();
    long running = cluster.brokers().stream().filter(each -> !each.isFenced()).count();
    if (running < factor) {
      throw new IOException(
          "only %d brokers run, which is too few for %d replicas".formatted(running, factor));
    }
    Set<TopicPartition> inProgress = reassignments.inProgress();
    ReplicatePlan plan =
        new ReplicatePlan(
            factor, cluster.brokers(), client.topics(), inProgress, reassignments.moves(), full);
    if (plan.needsMoreBrokers()) {
      throw new IOException(
          "only %d running brokers are not draining, which is too few for %d replicas: add a broker, or cancel the drain"
              .formatted(plan.staying(), factor));
    }
    if (plan.isStuck()) {
      throw new IOException(
          "%d partitions lack a replica because brokers %s do not run: start them, or drain them first"
              .formatted(plan.lacking(), plan.missing()));
    }
    return plan;
  }

  /// The balancer also counts the topics that the user may not describe. Its count differs for a
  /// moment while a topic is created or moved.
  private void requireNoHiddenReplicas(ClusterOperations client)
      throws IOException, InterruptedException {
    if (!client.hasBalancer() || !client.isRestricted()) {
      return;
    }
    for (int polls = 1; ; polls++) {
      int all =
          retries().get(() -> client.balance(0)).brokers().stream()
              .mapToInt(BalancedBroker::replicas)
              .sum();
      int visible =
          client.topics().stream()
              .flatMap(topic -> topic.partitions().stream())
              .mapToInt(each -> each.replicaNodes().size())
              .sum();
      if (all <= visible) {
        return;
      } else if (polls == MAX_HIDDEN_POLLS) {
        throw new IOException(
            "%d replicas belong to topics that this user may not describe, which were left as they are: run the command as a user with DESCRIBE on all topics"
                .formatted(all - visible));
      }
      Retries.pause();
    }
  }
}
