package io.millrace.cli.cluster;

import io.millrace.host.Net;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.DescribeClusterResponse.DescribeClusterBroker;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.DescribeLogDirsResponse.DescribeLogDirsResult;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Tells a user who waits for moves that a broker has stopped them for lack of space.
final class WaitingMoves {
  /// A response lists every log of its broker, so it is not fetched at each poll.
  private static final int POLLS_PER_CHECK = 10;

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final ClusterOperations client;
  private final PrintWriter err;
  private final Set<Integer> reported = new HashSet<>();
  private int polls;

  WaitingMoves(ClusterOperations client, PrintWriter err) {
    this.client = client;
    this.err = err;
  }

  /// The reason of the first directory that has one.
  static Optional<String> reasonIn(DescribeLogDirsResponse response) {
    return response.results().stream()
        .map(DescribeLogDirsResult::waitingMoves)
        .filter(reason -> !reason.isEmpty())
        .findFirst();
  }

  /// Called at each poll. Names each broker once.
  void poll() {
    if (++polls % POLLS_PER_CHECK != 0) {
      return;
    }
    try {
      Set<Integer> targets =
          client.reassignments().values().stream()
              .flatMap(List::stream)
              .collect(Collectors.toSet());
      for (DescribeClusterBroker broker : client.cluster().brokers()) {
        int id = broker.brokerId();
        if (targets.contains(id) && !broker.isFenced() && !reported.contains(id)) {
          reasonIn(client.logDirectories(new Net.Endpoint(broker.host(), broker.port()), TIMEOUT))
              .ifPresent(reason -> report(id, reason));
        }
      }
    } catch (IOException _) {
      // This is only a hint. The command's own requests report a cluster that does not respond.
    }
  }

  private void report(int broker, String reason) {
    reported.add(broker);
    err.printf("broker %d: %s%n", broker, reason);
    err.flush();
  }
}
