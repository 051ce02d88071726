package io.millrace.cli.cluster;

import io.millrace.host.Net;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.DescribeClusterResponse.DescribeClusterBroker;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Keeps a drain from deleting records that all other replicas have lost to damage. A replica that
/// has given records up still counts as in sync, so the controller would not wait until it has
/// copied them again.
final class IntactCopies {
  private static final Duration BROKER_TIMEOUT = Duration.ofSeconds(5);
  private static final String UNKNOWN = "node %d does not say whether it has damaged data%n";

  /// The ranges of missing offsets, by partition and broker.
  private final Map<String, Map<Integer, List<String>>> missing = new TreeMap<>();

  /// Throws if a running broker may have the last copy of records.
  static void require(ClusterOperations client, int leaving, PrintWriter out) throws IOException {
    IntactCopies copies = new IntactCopies();
    boolean isLeavingFenced = false;
    for (DescribeClusterBroker broker : client.cluster().brokers()) {
      isLeavingFenced |= broker.brokerId() == leaving && broker.isFenced();
      if (!broker.isFenced()) {
        describe(client, broker, out)
            .ifPresent(response -> copies.add(broker.brokerId(), response));
      }
    }
    if (copies.hasLosses()) {
      if (isLeavingFenced) {
        out.printf(
            "some replicas have lost records ('millrace cluster status'), and node %d is down and may have them: keep its disks%n",
            leaving);
      }
      for (var topic : client.topics()) {
        topic
            .partitions()
            .forEach(
                each ->
                    copies.ignoreLagging(
                        topic.name() + "-" + each.partitionIndex(), each.isrNodes(), leaving));
      }
    }
    List<String> partitions = copies.onlyOn(leaving);
    if (!partitions.isEmpty()) {
      throw new IOException(
          "broker %d may have the last copy of records that the other replicas of %d partitions have lost, such as %s ('millrace cluster status'). Try again in a minute, when they have copied them. Records of transactions and of compacted topics have to be restored by hand, and those that have left the leader's disk are only kept as files (docs/durability.md#damaged-data). To go on without them, move these partitions with 'millrace cluster move'"
              .formatted(leaving, partitions.size(), partitions.getFirst()));
    }
  }

  /// Names the records that a drained broker keeps beside its logs. Once it is removed, the status
  /// no longer lists them.
  static void warnOfKeptRecords(ClusterOperations client, int leaving, PrintWriter out) {
    try {
      for (DescribeClusterBroker broker : client.cluster().brokers()) {
        if (broker.brokerId() == leaving && broker.isFenced()) {
          out.printf(UNKNOWN, leaving);
        } else if (broker.brokerId() == leaving) {
          describe(client, broker, out)
              .flatMap(response -> keptRecords(leaving, response))
              .ifPresent(out::println);
        }
      }
    } catch (IOException e) {
      out.printf(UNKNOWN, leaving);
    }
    out.flush();
  }

  /// Only warns of a missing or incomplete response: a broker that fails has to be drained too.
  private static Optional<DescribeLogDirsResponse> describe(
      ClusterOperations client, DescribeClusterBroker broker, PrintWriter out) {
    try {
      var address = new Net.Endpoint(broker.host(), broker.port());
      DescribeLogDirsResponse response = client.logDirectories(address, BROKER_TIMEOUT);
      if (response.errorCode() != 0
          || response.results().stream().anyMatch(each -> each.errorCode() != 0)) {
        out.printf(UNKNOWN, broker.brokerId());
      }
      return Optional.of(response);
    } catch (IOException e) {
      out.printf(UNKNOWN, broker.brokerId());
      return Optional.empty();
    }
  }

  static Optional<String> keptRecords(int broker, DescribeLogDirsResponse response) {
    List<String> paths =
        response.results().stream().flatMap(each -> each.truncated().lines()).toList();
    return paths.stream()
        .findFirst()
        .map(
            first ->
                "node %d keeps records that no replica may have in %d directories, such as %s: keep its disks until you have looked at them (docs/durability.md#damaged-data)"
                    .formatted(broker, paths.size(), Printable.message(first)));
  }

  void add(int broker, DescribeLogDirsResponse response) {
    for (var topic : response.results().stream().flatMap(each -> each.topics().stream()).toList()) {
      for (var partition : topic.partitions()) {
        String ranges = LossTable.losses(broker, partition).lines().findFirst().orElse("");
        if (!partition.isFutureKey()) {
          missing
              .computeIfAbsent(
                  topic.name() + "-" + partition.partitionIndex(), _ -> new TreeMap<>())
              .put(broker, ranges.isEmpty() ? List.of() : List.of(ranges.split(", ", -1)));
        }
      }
    }
  }

  private boolean hasLosses() {
    return missing.values().stream()
        .flatMap(each -> each.values().stream())
        .anyMatch(each -> !each.isEmpty());
  }

  /// A replica that is out of sync may list no loss only because it has not reached it.
  void ignoreLagging(String partition, List<Integer> isr, int leaving) {
    Map<Integer, List<String>> replicas = missing.get(partition);
    if (replicas != null) {
      replicas
          .entrySet()
          .removeIf(
              each ->
                  each.getKey() != leaving
                      && !isr.contains(each.getKey())
                      && each.getValue().isEmpty());
    }
  }

  /// The partitions whose other replicas each lack offsets that this broker does not list as
  /// missing.
  List<String> onlyOn(int broker) {
    return missing.entrySet().stream()
        .filter(each -> isOnlyOn(broker, each.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static boolean isOnlyOn(int broker, Map<Integer, List<String>> replicas) {
    List<String> own = replicas.get(broker);
    return own != null
        && replicas.size() > 1
        && replicas.values().stream().filter(own::containsAll).count() == 1;
  }
}
