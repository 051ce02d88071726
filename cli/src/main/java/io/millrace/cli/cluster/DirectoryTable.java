package io.millrace.cli.cluster;

import io.millrace.cli.text.Table;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.ErrorCode;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The log directories that cannot accept records or moves, and the records that followers have
/// truncated and kept.
final class DirectoryTable {
  /// Files are named up to this many, and counted beyond.
  private static final int MAX_NAMED = 10;

  private final List<List<String>> impaired = new ArrayList<>();
  private final List<List<String>> truncated = new ArrayList<>();
  private final List<List<String>> waiting = new ArrayList<>();
  private final Set<Integer> impairedNodes = new TreeSet<>();

  /// Adds the response of a broker.
  void add(int node, DescribeLogDirsResponse response) {
    String id = Integer.toString(node);
    WaitingMoves.reasonIn(response).ifPresent(reason -> waiting.add(List.of(id, reason)));
    for (DescribeLogDirsResponse.DescribeLogDirsResult directory : response.results()) {
      String problem =
          directory.errorCode() == ErrorCode.KAFKA_STORAGE_ERROR.code()
              ? "has failed, and is offline until the node restarts"
              : directory.impairment();
      if (!problem.isEmpty()) {
        impaired.add(List.of(id, directory.logDir(), problem));
        impairedNodes.add(node);
      }
      directory.truncated().lines().forEach(path -> truncated.add(List.of(id, path)));
    }
  }

  boolean isImpaired(int node) {
    return impairedNodes.contains(node);
  }

  /// Prints nothing if all is well.
  void print(PrintWriter out) {
    if (!impaired.isEmpty()) {
      out.printf("%nlog directories that cannot take records: %d%n", impaired.size());
      print(out, List.of("node", "directory", "problem"), impaired);
    }
    if (!waiting.isEmpty()) {
      out.printf("%nbrokers with too little space for moves: %d%n", waiting.size());
      print(out, List.of("node", "problem"), waiting);
    }
    if (!truncated.isEmpty()) {
      out.printf(
          "%nrecords that followers cut off after a change of leader, and kept: %d%n",
          truncated.size());
      print(out, List.of("node", "kept in"), truncated.stream().limit(MAX_NAMED).toList());
      if (truncated.size() > MAX_NAMED) {
        out.printf("and %d more%n", truncated.size() - MAX_NAMED);
      }
    }
  }

  private static void print(PrintWriter out, List<String> titles, List<List<String>> rows) {
    List<List<String>> all = new ArrayList<>(List.of(titles));
    all.addAll(rows);
    Table.print(out, all);
  }
}
