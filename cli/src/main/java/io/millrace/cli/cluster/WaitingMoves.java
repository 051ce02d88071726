package io.millrace.cli.cluster;

import io.millrace.host.Net;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.DescribeClusterResponse.DescribeClusterBroker;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.DescribeLogDirsResponse.DescribeLogDirsResult;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Finds the brokers that stop moves for lack of space, and names them to a user who waits.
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

  /// The brokers that say that none of their directories can take a move.
  Set<Integer> fullBrokers() throws IOException {
    Set<Integer> full = new HashSet<>();
    for (DescribeClusterBroker broker : client.cluster().brokers()) {
      try {
        List<DescribeLogDirsResult> all =
            broker.isFenced() ? List.of() : directoriesOf(broker).results();
        if (!all.isEmpty() && all.stream().noneMatch(WaitingMoves::takesMoves)) {
          full.add(broker.brokerId());
        }
      } catch (IOException _) {
        // The broker itself stops the moves that it has no space for.
      }
    }
    return full;
  }

  private static boolean takesMoves(DescribeLogDirsResult directory) {
    return directory.errorCode() == ErrorCode.NONE.code()
        && directory.impairment().isEmpty()
        && directory.waitingMoves().isEmpty();
  }

  private DescribeLogDirsResponse directoriesOf(DescribeClusterBroker broker) throws IOException {
    return client.logDirectories(new Net.Endpoint(broker.host(), broker.port()), TIMEOUT);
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
          reasonIn(directoriesOf(broker)).ifPresent(reason -> report(id, reason));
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
