package io.millrace.cli.cluster;

import io.millrace.cli.text.Table;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponsePartition;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Summarizes the health of all partitions: which are impaired and since when, and the load of each
/// node.
final class PartitionReport {
  /// The maximum number of impaired partitions to list, worst first. The rest are only counted.
  private static final int MAX_NAMED = 20;

  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");
  private static final List<String> TITLES =
      List.of("partition", "leader", "in sync", "missing", "since", "");

  private final TreeMap<Integer, Load> loads = new TreeMap<>();
  private final List<Impaired> impaired = new ArrayList<>();
  private final Map<TopicPartition, List<Integer>> adding;
  private int partitions;

  /// @param adding the replicas that reassignments add
  PartitionReport(Map<TopicPartition, List<Integer>> adding) {
    this.adding = adding;
  }

  /// The load of one node.
  static final class Load {
    int leads;
    int replicas;
    int outOfSync;
  }

  /// A partition that lacks a replica or a leader.
  ///
  /// @param copies how many missing replicas are still being copied. Commits do not need them
  private record Impaired(
      String name,
      int leader,
      List<Integer> isr,
      List<Integer> missing,
      long copies,
      int minIsr,
      long sinceMs) {
    boolean hasLeader() {
      return leader >= 0;
    }

    boolean isBelowMinIsr() {
      return isr.size() < Math.min(minIsr, isr.size() + missing.size() - copies);
    }

    List<String> cells(Instant now, ZoneId zone) {
      return List.of(
          name,
          hasLeader() ? Integer.toString(leader) : "NONE",
          join(isr),
          join(missing),
          since(sinceMs, now, zone),
          isBelowMinIsr() ? "BELOW min.insync.replicas " + minIsr : "");
    }
  }

  /// Adds a partition of a topic with this `min.insync.replicas`.
  void add(String topic, DescribeTopicPartitionsResponsePartition partition, int minIsr) {
    partitions++;
    List<Integer> isr = partition.isrNodes();
    List<Integer> missing =
        partition.replicaNodes().stream().filter(node -> !isr.contains(node)).toList();
    partition.replicaNodes().forEach(node -> load(node).replicas++);
    missing.forEach(node -> load(node).outOfSync++);
    int leader = partition.leaderId();
    if (leader >= 0) {
      load(leader).leads++;
    }
    if (leader < 0 || !missing.isEmpty()) {
      String name = topic + "-" + partition.partitionIndex();
      long sinceMs = partition.sinceMs();
      List<Integer> eligible = partition.eligibleLeaderReplicas();
      long copies =
          adding
              .getOrDefault(new TopicPartition(topic, partition.partitionIndex()), List.of())
              .stream()
              .filter(
                  node -> missing.contains(node) && (eligible == null || !eligible.contains(node)))
              .count();
      impaired.add(new Impaired(name, leader, isr, missing, copies, minIsr, sinceMs));
    }
  }

  /// The nodes that have a replica in sync.
  IntStream nodesInSync() {
    return loads.entrySet().stream()
        .filter(each -> each.getValue().replicas > each.getValue().outOfSync)
        .mapToInt(Map.Entry::getKey);
  }

  Load load(int node) {
    return loads.computeIfAbsent(node, _ -> new Load());
  }

  void print(PrintWriter out, Instant now, ZoneId zone) {
    out.printf(
        "%d partitions: %d under-replicated, %d below min.insync.replicas, %d without a leader%n",
        partitions,
        impaired.stream().filter(each -> !each.missing().isEmpty()).count(),
        impaired.stream().filter(Impaired::isBelowMinIsr).count(),
        impaired.stream().filter(each -> !each.hasLeader()).count());
    if (impaired.isEmpty()) {
      return;
    }
    List<List<String>> rows = new ArrayList<>(List.of(TITLES));
    impaired.stream()
        .sorted(
            Comparator.comparing(Impaired::hasLeader)
                .thenComparing(each -> !each.isBelowMinIsr())
                .thenComparingLong(Impaired::sinceMs))
        .limit(MAX_NAMED)
        .forEach(each -> rows.add(each.cells(now, zone)));
    Table.print(out, rows);
    if (impaired.size() > MAX_NAMED) {
      out.printf("and %d more%n", impaired.size() - MAX_NAMED);
    }
  }

  private static String join(List<Integer> nodes) {
    return nodes.isEmpty()
        ? "-"
        : nodes.stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  private static String since(long sinceMs, Instant now, ZoneId zone) {
    if (sinceMs == -1) {
      return "unknown";
    }
    Instant since = Instant.ofEpochMilli(sinceMs);
    Duration age = Duration.between(since, now);
    String text;
    if (age.toMinutes() < 2) {
      text = Math.max(0, age.toSeconds()) + " s";
    } else if (age.toHours() < 2) {
      text = age.toMinutes() + " min";
    } else {
      text = age.toDays() < 2 ? age.toHours() + " h" : age.toDays() + " days";
    }
    return "%s (%s)".formatted(TIME.format(since.atZone(zone)), text);
  }
}
