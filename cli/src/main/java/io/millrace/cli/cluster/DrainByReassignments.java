package io.millrace.cli.cluster;

import io.millrace.host.Net;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeClusterResponse;
import io.millrace.protocol.message.DescribeClusterResponse.DescribeClusterBroker;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;

/// Drains a broker of a cluster that has no balancer, such as Kafka's, by ordering reassignments.
final class DrainByReassignments {
  private static final Duration BROKER_TIMEOUT = Duration.ofSeconds(10);

  /// For how many polls a broker may list the logs of a topic that was just deleted.
  private static final int MAX_HIDDEN_POLLS = 10;

  private DrainByReassignments() {}

  /// Repeats until nothing is left, because new topics may be placed on the broker meanwhile.
  static void run(ClusterOperations client, int broker, PrintWriter out)
      throws IOException, InterruptedException {
    Reassignments reassignments = new Reassignments(client, false);
    reassignments.cancelTo(broker);
    int before = -1;
    int hiddenPolls = 0;
    while (true) {
      DescribeClusterResponse cluster = client.cluster();
      DescribeClusterBroker drained =
          cluster.brokers().stream()
              .filter(each -> each.brokerId() == broker)
              .findFirst()
              .orElseThrow(() -> new IOException("there is no broker " + broker));
      Set<TopicPartition> inProgress = reassignments.inProgress();
      var topics = client.topics();
      DrainPlan plan = new DrainPlan(broker, cluster.brokers(), topics, inProgress);
      if (!plan.stuck().isEmpty()) {
        throw new IOException(
            "%d partitions are on every other broker that runs, such as %s: add a broker, or give them fewer replicas"
                .formatted(plan.stuck().size(), plan.stuck().getFirst()));
      }
      int left = plan.held();
      if (left == 0) {
        Set<String> visible =
            topics.stream().map(ClusterOperations::name).collect(Collectors.toSet());
        left = countHidden(client, drained, visible, out);
        hiddenPolls++;
        if (left > 0 && hiddenPolls >= MAX_HIDDEN_POLLS) {
          throw new IOException(
              "broker %d still holds %d replicas of topics that this user may not describe: run the command as a user with DESCRIBE on all topics"
                  .formatted(broker, left));
        }
      }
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

  /// Counts the broker's logs of topics that ACLs hide from the user.
  private static int countHidden(
      ClusterOperations client,
      DescribeClusterBroker broker,
      Set<String> visible,
      PrintWriter out) {
    String problem;
    try {
      var response =
          client.logDirectories(new Net.Endpoint(broker.host(), broker.port()), BROKER_TIMEOUT);
      if (response.errorCode() == ErrorCode.NONE.code()) {
        return response.results().stream()
            .flatMap(directory -> directory.topics().stream())
            .filter(topic -> !visible.contains(topic.name()))
            .mapToInt(topic -> topic.partitions().size())
            .sum();
      }
      problem = ErrorCode.forCode(response.errorCode()).toString();
    } catch (IOException e) {
      problem = Printable.message(e.getMessage());
    }
    // A broker that is down has to be drained too.
    out.printf(
        "only the topics that this user may describe were checked, since broker %d does not list its logs: %s%n",
        broker.brokerId(), problem);
    return 0;
  }
}
