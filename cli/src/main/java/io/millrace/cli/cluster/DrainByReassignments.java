package io.millrace.cli.cluster;

import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeClusterResponse;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Set;

/// Drains a broker of a cluster that has no balancer, such as Kafka's, by ordering reassignments.
final class DrainByReassignments {
  private DrainByReassignments() {}

  /// Repeats until nothing is left, because new topics may be placed on the broker meanwhile.
  static void run(ClusterOperations client, int broker, PrintWriter out)
      throws IOException, InterruptedException {
    Reassignments reassignments = new Reassignments(client, false);
    reassignments.cancelTo(broker);
    int before = -1;
    while (true) {
      DescribeClusterResponse cluster = client.cluster();
      if (cluster.brokers().stream().noneMatch(each -> each.brokerId() == broker)) {
        throw new IOException("there is no broker " + broker);
      }
      Set<TopicPartition> inProgress = reassignments.inProgress();
      DrainPlan plan = new DrainPlan(broker, cluster.brokers(), client.topics(), inProgress);
      if (!plan.stuck().isEmpty()) {
        throw new IOException(
            "%d partitions are on every other broker that runs, such as %s: add a broker, or give them fewer replicas"
                .formatted(plan.stuck().size(), plan.stuck().getFirst()));
      }
      int left = plan.held();
      if (left == 0) {
        out.printf(
            "broker %d holds nothing: stop it, remove it from the voters if it is one (kafka-metadata-quorum remove-controller), and have the cluster forget it (kafka-cluster unregister --id %d)%n",
            broker, broker);
        return;
      }
      if (left != before) {
        out.printf("%d partitions are still on broker %d%n", left, broker);
        out.flush();
        before = left;
      }
      reassignments.order(plan.targets());
      reassignments.pause();
    }
  }
}
