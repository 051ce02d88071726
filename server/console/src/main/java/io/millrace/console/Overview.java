package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.client.internal.access.Machinery;
import io.millrace.host.Net;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeArchiveResponse;
import io.millrace.protocol.message.DescribeClusterResponse;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The state of the cluster on one page: totals, brokers with their disks, and what needs
/// attention. Each request is sent once, since this page matters most when nodes are missing.
final class Overview {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int FULL_PERCENT = 85;
  private static final int MAX_NAMED = 5;

  private final ClusterOperations cluster;
  private final Lines lines;
  private final Map<Integer, Integer> leaders = new TreeMap<>();
  private final Map<Integer, Integer> replicas = new TreeMap<>();

  Overview(Client client, Lines lines) {
    this.cluster = new ClusterOperations(Machinery.of(client));
    this.lines = lines;
  }

  void write() throws IOException {
    DescribeClusterResponse description = cluster.cluster();
    partitions(description.clusterId());
    for (DescribeClusterResponse.DescribeClusterBroker broker : description.brokers()) {
      broker(broker);
    }
    lines.flush();
    controller();
    store();
  }

  private void partitions(String clusterId) throws IOException {
    Set<String> topics = new TreeSet<>();
    List<TopicPartition> offline = new ArrayList<>();
    List<TopicPartition> lacking = new ArrayList<>();
    int count = 0;
    // Only the first few partitions are named, and users care most for their own.
    for (var topic :
        cluster.topics().stream()
            .sorted(Comparator.comparing(each -> each.isInternal()))
            .toList()) {
      for (var partition : topic.partitions()) {
        TopicPartition name =
            new TopicPartition(ClusterOperations.name(topic), partition.partitionIndex());
        if (partition.leaderId() < 0
            || partition.isrNodes().size() < partition.replicaNodes().size()) {
          (partition.leaderId() < 0 ? offline : lacking).add(name);
        }
        leaders.merge(partition.leaderId(), 1, Integer::sum);
        partition.replicaNodes().forEach(node -> replicas.merge(node, 1, Integer::sum));
        if (!topic.isInternal()) {
          topics.add(name.topic());
          count++;
        }
      }
    }
    lines.add(
        new JsonLine()
            .put("cluster", clusterId)
            .put("topics", topics.size())
            .put("partitions", count));
    if (!offline.isEmpty()) {
      attention(true, "Partitions without a leader: " + named(offline), "#/nodes");
    }
    if (!lacking.isEmpty()) {
      attention(false, "Partitions with replicas out of sync: " + named(lacking), "#/nodes");
    }
  }

  private static String named(List<TopicPartition> partitions) {
    String first =
        partitions.stream()
            .limit(MAX_NAMED)
            .map(Object::toString)
            .collect(Collectors.joining(", "));
    return first
        + (partitions.size() > MAX_NAMED
            ? " and " + (partitions.size() - MAX_NAMED) + " more"
            : "");
  }

  private void broker(DescribeClusterResponse.DescribeClusterBroker broker) throws IOException {
    int id = broker.brokerId();
    Net.Endpoint address = new Net.Endpoint(broker.host(), broker.port());
    BrokerMode mode = BrokerMode.forId(broker.mode()).orElse(BrokerMode.NORMAL);
    String state = broker.isFenced() ? "down" : mode == BrokerMode.NORMAL ? "serving" : mode.text();
    List<DescribeLogDirsResponse.DescribeLogDirsResult> directories = List.of();
    boolean isRefused = false;
    try {
      if (!broker.isFenced()) {
        DescribeLogDirsResponse response = cluster.logDirectories(address, TIMEOUT);
        directories = response.results();
        isRefused = response.errorCode() == ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code();
      }
    } catch (IOException e) {
      state = "not responding";
    }
    if (!state.equals("serving")) {
      attention(
          broker.isFenced() || mode == BrokerMode.NORMAL,
          "Broker " + id + " is " + state,
          "#/nodes");
    }
    List<String> disks = new ArrayList<>();
    for (DescribeLogDirsResponse.DescribeLogDirsResult directory : directories) {
      disks.add(disk(id, directory));
    }
    lines.add(
        new JsonLine()
            .put("node", id)
            .put("state", state)
            .put("address", address.toString())
            .put("rack", broker.rack())
            .put("leads", leaders.getOrDefault(id, 0))
            .put("replicas", replicas.getOrDefault(id, 0))
            .put("isRefused", isRefused)
            .put("disks", disks));
  }

  private String disk(int node, DescribeLogDirsResponse.DescribeLogDirsResult directory)
      throws IOException {
    String name = "The directory " + directory.logDir() + " of broker " + node;
    String problem =
        directory.errorCode() == ErrorCode.NONE.code()
            ? directory.impairment()
            : "has failed, and is offline";
    long total = directory.totalBytes();
    long percent = total <= 0 ? 0 : 100 - 100 * directory.usableBytes() / total;
    if (!problem.isEmpty()) {
      attention(true, name + " " + problem, "#/node/" + node);
    } else if (percent >= FULL_PERCENT) {
      attention(false, name + " is on a disk that is " + percent + " % full", "#/node/" + node);
    }
    long stored =
        directory.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .mapToLong(partition -> partition.partitionSize())
            .sum();
    return new JsonLine()
        .put("path", directory.logDir())
        .put("stored", stored)
        .put("total", total)
        .put("free", directory.usableBytes())
        .toString();
  }

  private void controller() throws IOException {
    try {
      var _ = cluster.quorum(TIMEOUT);
    } catch (ClusterOperations.RefusedException e) {
      if (e.isTemporary()) {
        attention(true, "There is no active controller: " + e.getMessage(), "#/nodes");
      }
    } catch (IOException e) {
      attention(
          true, "The controller does not respond, so leaders and topics cannot change", "#/nodes");
    }
  }

  private void store() throws IOException {
    List<String> problems;
    try {
      problems =
          cluster
              .backup()
              .describe(TIMEOUT)
              .map(DescribeArchiveResponse::problems)
              .orElse(List.of());
    } catch (IOException e) {
      return; // the brokers are listed as not responding, or as refusing this user
    }
    for (String problem : problems) {
      attention(true, "Object store: " + problem, "#/nodes");
    }
  }

  private void attention(boolean isUrgent, String text, String link) throws IOException {
    lines.add(new JsonLine().put("attention", text).put("isUrgent", isUrgent).put("link", link));
  }
}
