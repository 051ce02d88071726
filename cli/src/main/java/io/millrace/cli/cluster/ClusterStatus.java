package io.millrace.cli.cluster;

import io.millrace.host.Net;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeClusterResponse;
import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsResponse;
import io.millrace.protocol.message.DescribeLogDirsRequest;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.DescribeQuorumRequest;
import io.millrace.protocol.message.DescribeQuorumResponse;
import io.millrace.protocol.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic;
import io.millrace.protocol.message.ErrorCode;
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
        "Shows who leads, who lags, which partitions lack replicas since when, and what was lost.",
    mixinStandardHelpOptions = true)
final class ClusterStatus extends AdminCommand {
  private static final byte TOPIC = 2;
  private static final String MIN_ISR = "min.insync.replicas";
  private static final String METADATA_TOPIC = "__cluster_metadata";
  private static final Duration CONTROLLER_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration BROKER_TIMEOUT = Duration.ofSeconds(5);

  @Override
  void run(AdminClient client, PrintWriter out) throws IOException {
    DescribeClusterResponse cluster = client.cluster();
    List<DescribeTopicPartitionsResponseTopic> topics = client.topics();
    Map<String, Integer> minIsr = minIsr(client, topics);
    PartitionReport report = new PartitionReport();
    for (DescribeTopicPartitionsResponseTopic topic : topics) {
      String name = AdminClient.name(topic);
      topic
          .partitions()
          .forEach(partition -> report.add(name, partition, minIsr.getOrDefault(name, 1)));
    }
    QuorumReport quorum = quorum(client);
    LossTable losses = new LossTable();
    DirectoryTable directories = new DirectoryTable();
    askBrokers(client, cluster, losses, directories);
    out.printf(
        "cluster %s: %s, %d brokers%n%n",
        cluster.clusterId(), quorum.summary(), cluster.brokers().size());
    printNodes(out, cluster, quorum, report, directories);
    report.print(out, Instant.now(), ZoneId.systemDefault());
    directories.print(out);
    losses.print(out);
  }

  /// Asks every broker that serves. One that does not answer in time is named.
  private static void askBrokers(
      AdminClient client,
      DescribeClusterResponse cluster,
      LossTable losses,
      DirectoryTable directories) {
    for (DescribeClusterResponse.DescribeClusterBroker broker : cluster.brokers()) {
      if (broker.isFenced()) {
        continue;
      }
      try {
        DescribeLogDirsResponse response =
            client.ask(
                new Net.Endpoint(broker.host(), broker.port()),
                DescribeLogDirsResponse.class,
                ApiKey.DESCRIBE_LOG_DIRS,
                4,
                DescribeLogDirsRequest.builder().topics(null).build(),
                BROKER_TIMEOUT);
        losses.add(broker.brokerId(), response);
        directories.add(broker.brokerId(), response);
      } catch (IOException e) {
        losses.addUnknown(broker.brokerId());
      }
    }
  }

  /// Asked for last and not for long: without a controller there is no answer, and all the rest is
  /// what people want to see then.
  private static QuorumReport quorum(AdminClient client) {
    try {
      DescribeQuorumResponse response =
          client.ask(
              DescribeQuorumResponse.class,
              ApiKey.DESCRIBE_QUORUM,
              2,
              quorumRequest(),
              CONTROLLER_TIMEOUT);
      AdminClient.ensureDone(response.errorCode(), response.errorMessage());
      return QuorumReport.of(response);
    } catch (IOException e) {
      return QuorumReport.UNKNOWN;
    }
  }

  static ApiMessage quorumRequest() {
    return DescribeQuorumRequest.builder()
        .topics(
            List.of(
                DescribeQuorumRequest.TopicData.builder()
                    .topicName(METADATA_TOPIC)
                    .partitions(
                        List.of(
                            DescribeQuorumRequest.PartitionData.builder()
                                .partitionIndex(0)
                                .build()))
                    .build()))
        .build();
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
      out.printf(
          row,
          id,
          broker.isFenced() ? "FENCED" : directories.isImpaired(id) ? "BAD DISK" : "serving",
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

  /// Asked only for topics of which a replica is missing.
  private static Map<String, Integer> minIsr(
      AdminClient client, List<DescribeTopicPartitionsResponseTopic> topics) throws IOException {
    Set<String> concerned =
        topics.stream()
            .filter(
                topic ->
                    topic.partitions().stream()
                        .anyMatch(each -> each.isrNodes().size() < each.replicaNodes().size()))
            .map(AdminClient::name)
            .collect(Collectors.toCollection(TreeSet::new));
    TreeMap<String, Integer> found = new TreeMap<>();
    if (concerned.isEmpty()) {
      return found;
    }
    ApiMessage request =
        DescribeConfigsRequest.builder()
            .resources(
                concerned.stream()
                    .map(
                        name ->
                            DescribeConfigsRequest.DescribeConfigsResource.builder()
                                .resourceType(TOPIC)
                                .resourceName(name)
                                .configurationKeys(List.of(MIN_ISR))
                                .build())
                    .toList())
            .build();
    DescribeConfigsResponse response =
        client.ask(DescribeConfigsResponse.class, ApiKey.DESCRIBE_CONFIGS, 4, request);
    for (DescribeConfigsResponse.DescribeConfigsResult result : response.results()) {
      if (result.errorCode() == ErrorCode.NONE.code() && !result.configs().isEmpty()) {
        String value = result.configs().getFirst().value();
        found.put(result.resourceName(), value == null ? 1 : Integer.parseInt(value));
      }
    }
    return found;
  }
}
