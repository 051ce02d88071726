package io.millrace.cli.cluster;

import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeClusterResponse;
import java.io.IOException;
import java.io.PrintWriter;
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
    int before = -1;
    while (true) {
      DescribeClusterResponse cluster = client.cluster();
      long running = cluster.brokers().stream().filter(each -> !each.isFenced()).count();
      if (running < factor) {
        throw new IOException(
            "only %d brokers run, which is too few for %d replicas".formatted(running, factor));
      }
      Set<TopicPartition> inProgress = reassignments.inProgress();
      ReplicatePlan plan =
          new ReplicatePlan(factor, cluster.brokers(), client.topics(), inProgress);
      if (plan.lacking() == 0) {
        out.printf("every partition has at least %d replicas in sync%n", factor);
        return;
      }
      if (plan.isStuck()) {
        throw new IOException(
            "%d partitions lack a replica because brokers %s do not run: start them, or drain them first"
                .formatted(plan.lacking(), plan.missing()));
      }
      if (plan.lacking() != before) {
        out.printf("%d partitions have fewer than %d replicas in sync%n", plan.lacking(), factor);
        out.flush();
        before = plan.lacking();
      }
      reassignments.order(plan.targets());
      reassignments.pause();
    }
  }
}
