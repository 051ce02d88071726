package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.client.internal.access.Machinery;
import io.millrace.host.Net;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.message.DescribeClusterResponse;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The totals of the cluster, and its brokers with their disks. Each request is sent once, since
/// this page matters most when nodes are missing.
final class Overview {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Client client;
  private final ClusterOperations cluster;
  private final Lines lines;
  private final Map<Integer, Integer> leaders = new TreeMap<>();
  private final Map<Integer, Integer> replicas = new TreeMap<>();

  Overview(Client client, Lines lines) {
    this.client = client;
    this.cluster = new ClusterOperations(Machinery.of(client));
    this.lines = lines;
  }

  /// What needs [Attention] comes last, unless the parameter `attention` is `no`.
  void write(Parameters given) throws IOException {
    DescribeClusterResponse description = cluster.cluster();
    partitions(description.clusterId());
    for (DescribeClusterResponse.DescribeClusterBroker broker : description.brokers()) {
      broker(broker);
    }
    if (!given.text("attention", "yes").equals("no")) {
      lines.flush();
      new Attention(client, lines).write();
    }
  }

  private void partitions(String clusterId) throws IOException {
    int topics = 0;
    int partitions = 0;
    for (var topic : cluster.metadata(false).topics()) {
      for (var partition : topic.partitions()) {
        leaders.merge(partition.leaderId(), 1, Integer::sum);
        partition.replicaNodes().forEach(node -> replicas.merge(node, 1, Integer::sum));
      }
      if (!topic.isInternal()) {
        topics++;
        partitions += topic.partitions().size();
      }
    }
    lines.add(
        new JsonLine()
            .put("cluster", clusterId)
            .put("topics", topics)
            .put("partitions", partitions));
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
    lines.add(
        new JsonLine()
            .put("node", id)
            .put("state", state)
            .put("address", address.toString())
            .put("rack", broker.rack())
            .put("leads", leaders.getOrDefault(id, 0))
            .put("replicas", replicas.getOrDefault(id, 0))
            .put("isRefused", isRefused)
            .put("disks", directories.stream().map(Overview::disk).toList()));
  }

  private static String disk(DescribeLogDirsResponse.DescribeLogDirsResult directory) {
    long stored =
        directory.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .mapToLong(partition -> partition.partitionSize())
            .sum();
    return new JsonLine()
        .put("path", directory.logDir())
        .put("stored", stored)
        .put("total", directory.totalBytes())
        .put("free", directory.usableBytes())
        .toString();
  }
}
