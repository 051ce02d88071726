package io.millrace.cli.cluster;

import io.millrace.cli.text.Table;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.ErrorCode;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/// A table of the records that partitions have lost to damaged disks, with the paths of the damaged
/// files.
final class LossTable {
  /// Partitions are named up to this many, and counted beyond.
  private static final int MAX_NAMED = 20;

  private static final List<String> TITLES =
      List.of("partition", "node", "missing offsets", "damaged file");

  private final List<List<String>> rows = new ArrayList<>();
  private final List<String> journals = new ArrayList<>();
  private final List<Integer> unknown = new ArrayList<>();
  private int partitions;

  /// Adds the response of a broker.
  void add(int node, DescribeLogDirsResponse response) {
    if (response.errorCode() != ErrorCode.NONE.code()
        && response.errorCode() != ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code()) {
      addUnknown(node);
    }
    for (DescribeLogDirsResponse.DescribeLogDirsResult directory : response.results()) {
      journals.addAll(journals(node, directory.losses()));
      for (DescribeLogDirsResponse.DescribeLogDirsTopic topic : directory.topics()) {
        topic
            .partitions()
            .forEach(
                partition ->
                    add(
                        topic.name() + "-" + partition.partitionIndex(),
                        node,
                        losses(node, partition)));
      }
    }
  }

  /// The field `losses`, in which a repair in progress counts as a further range.
  static String losses(int node, DescribeLogDirsResponse.DescribeLogDirsPartition partition) {
    String listed = partition.losses();
    if (partition.underRepair() <= 0) {
      return listed;
    }
    boolean hasRanges = !listed.isEmpty() && !listed.startsWith("\n");
    return "under repair on node " + node + (hasRanges ? ", " : "") + listed;
  }

  /// The damaged journals of a directory. Its field has no offsets in the first line.
  private static List<String> journals(int node, String losses) {
    return losses.lines().skip(1).map(file -> "  node %d: %s".formatted(node, file)).toList();
  }

  /// Notes a broker that does not answer.
  void addUnknown(int node) {
    unknown.add(node);
  }

  private void add(String partition, int node, String losses) {
    if (losses.isEmpty()) {
      return;
    }
    partitions++;
    if (partitions > MAX_NAMED) {
      return;
    }
    List<String> lines = losses.lines().toList();
    String missing = lines.getFirst().isEmpty() ? "none" : lines.getFirst();
    List<String> files = lines.size() == 1 ? List.of("-") : lines.subList(1, lines.size());
    rows.add(List.of(partition, Integer.toString(node), missing, files.getFirst()));
    files.stream().skip(1).forEach(file -> rows.add(List.of("", "", "", file)));
  }

  /// Prints nothing if all is well.
  void print(PrintWriter out) {
    if (!rows.isEmpty()) {
      out.printf("%ndamaged replicas: %d%n", partitions);
      List<List<String>> all = new ArrayList<>(List.of(TITLES));
      all.addAll(rows);
      Table.print(out, all);
      if (partitions > MAX_NAMED) {
        out.printf("and %d more%n", partitions - MAX_NAMED);
      }
    }
    if (!journals.isEmpty()) {
      out.printf("%ndamaged journal files: %d%n", journals.size());
      journals.forEach(out::println);
    }
    for (int node : unknown) {
      out.printf("%nnode %d does not say whether it has damaged data%n", node);
    }
  }
}
