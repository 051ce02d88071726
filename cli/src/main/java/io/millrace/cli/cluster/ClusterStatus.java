package io.millrace.cli.cluster;

import io.millrace.host.Net;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeClusterResponse;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/// `millrace cluster status`: shows which nodes lead or lag, which partitions lack replicas and
/// since when, and which have lost records, on one screen.
@Command(
    name = "status",
    description =
        "Shows leaders, the quorum's lag, under-replicated and offline partitions, and lost data.",
    mixinStandardHelpOptions = true)
final class ClusterStatus extends AdminCommand {
  private static final String MIN_ISR = "min.insync.replicas";
  private static final Duration CONTROLLER_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration BROKER_TIMEOUT = Duration.ofSeconds(5);

  @Override
  protected void run(ClusterOperations client, PrintWriter out) throws IOException {
    DescribeClusterResponse cluster = client.cluster();
    List<DescribeTopicPartitionsResponseTopic> topics = client.topics();
    Map<String, Integer> minIsr = minIsr(client, topics);
    PartitionReport report = new PartitionReport(minIsr.isEmpty() ? Map.of() : adding(client));
    for (DescribeTopicPartitionsResponseTopic topic : topics) {
      String name = ClusterOperations.name(topic);
      topic
          .partitions()
          .forEach(partition -> report.add(name, partition, minIsr.getOrDefault(name, 1)));
    }
    QuorumReport quorum = quorum(client);
    LossTable losses = new LossTable();
    DirectoryTable directories = new DirectoryTable();
    askBrokers(client, cluster, losses, directories);
    // The list of brokers omits those that lack the listener of this command.
    report
        .nodesInSync()
        .filter(node -> cluster.brokers().stream().noneMatch(each -> each.brokerId() == node))
        .forEach(losses::addUnknown);
    out.printf(
        "cluster %s: %s, %d brokers%n%n",
        cluster.clusterId(), quorum.summary(), cluster.brokers().size());
    printNodes(out, cluster, quorum, report, directories);
    report.print(out, Instant.now(), ZoneId.systemDefault());
    directories.print(out);
    losses.print(out);
    printStore(client, out);
  }

  /// Says nothing of a cluster without a store, or to a user who may not know.
  private static void printStore(ClusterOperations client, PrintWriter out) {
    try {
      client
          .backup()
          .describe(BROKER_TIMEOUT)
          .ifPresent(
              store -> {
                out.println();
                StoreReport.print(store, out);
              });
    } catch (ClusterOperations.RefusedException e) {
      // The rest of the status is still useful.
    } catch (IOException e) {
      out.println("\nstore: unknown, because the broker does not respond");
    }
  }

  /// Queries every unfenced broker, and reports those that do not respond in time.
  private static void askBrokers(
      ClusterOperations client,
      DescribeClusterResponse cluster,
      LossTable losses,
      DirectoryTable directories) {
    for (DescribeClusterResponse.DescribeClusterBroker broker : cluster.brokers()) {
      if (broker.isFenced()) {
        continue;
      }
      try {
        DescribeLogDirsResponse response =
            client.logDirectories(new Net.Endpoint(broker.host(), broker.port()), BROKER_TIMEOUT);
        losses.add(broker.brokerId(), response);
        directories.add(broker.brokerId(), response);
      } catch (IOException e) {
        losses.addUnknown(broker.brokerId());
      }
    }
  }

  /// Uses a short timeout: without a controller there is no response, and the operator needs the
  /// rest of the status.
  private static QuorumReport quorum(ClusterOperations client) {
    try {
      return QuorumReport.of(client.quorum(CONTROLLER_TIMEOUT));
    } catch (IOException e) {
      return QuorumReport.UNKNOWN;
    }
  }

  /// The replicas that reassignments add, if the controller tells. None for Apache Kafka, where
  /// they count towards `min.insync.replicas`.
  private static Map<TopicPartition, List<Integer>> adding(ClusterOperations client) {
    try {
      return client.hasBalancer() ? client.reassignments(CONTROLLER_TIMEOUT) : Map.of();
    } catch (IOException e) {
      return Map.of();
    }
  }

  private static void printNodes(
      PrintWriter out,
      DescribeClusterResponse cluster,
      QuorumReport quorum,
      PartitionReport report,
      DirectoryTable directories) {
    String row = "%-6s%-12s%-22s%-10s%7s%10s%13s  %s%n";
    out.printf(
        row, "node", "state", "address", "rack", "leads", "replicas", "out of sync", "metadata");
    Set<Integer> brokers = new TreeSet<>();
    for (DescribeClusterResponse.DescribeClusterBroker broker : cluster.brokers()) {
      int id = broker.brokerId();
      brokers.add(id);
      PartitionReport.Load load = report.load(id);
      String rack = broker.rack();
      BrokerMode mode = BrokerMode.forId(broker.mode()).orElse(BrokerMode.NORMAL);
      out.printf(
          row,
          id,
          broker.isFenced()
              ? "FENCED"
              : directories.isImpaired(id)
                  ? "BAD DISK"
                  : mode == BrokerMode.NORMAL ? "serving" : mode.text(),
          broker.host() + ":" + broker.port(),
          rack == null ? "-" : rack,
          load.leads,
          load.replicas,
          load.outOfSync,
          quorum.state(id));
    }
    quorum.addresses().entrySet().stream()
        .filter(voter -> !brokers.contains(voter.getKey()))
        .forEach(
            voter ->
                out.printf(
                    row,
                    voter.getKey(),
                    "controller",
                    voter.getValue(),
                    "-",
                    "-",
                    "-",
                    "-",
                    quorum.state(voter.getKey())));
    out.println();
  }

  /// Fetches `min.insync.replicas` for under-replicated topics only.
  private static Map<String, Integer> minIsr(
      ClusterOperations client, List<DescribeTopicPartitionsResponseTopic> topics)
      throws IOException {
    Set<String> concerned =
        topics.stream()
            .filter(
                topic ->
                    topic.partitions().stream()
                        .anyMatch(each -> each.isrNodes().size() < each.replicaNodes().size()))
            .map(ClusterOperations::name)
            .collect(Collectors.toCollection(TreeSet::new));
    TreeMap<String, Integer> found = new TreeMap<>();
    client
        .topicSetting(MIN_ISR, concerned)
        .forEach((topic, value) -> found.put(topic, Integer.parseInt(value)));
    return found;
  }
}
