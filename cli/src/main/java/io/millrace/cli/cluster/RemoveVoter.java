package io.millrace.cli.cluster;

import io.millrace.ops.cluster.ClusterOperations;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace cluster remove-voter`: takes a voter out of the metadata quorum, like Kafka's
/// `kafka-metadata-quorum remove-controller`.
@Command(
    name = "remove-voter",
    description = "Takes a node out of the voters of the metadata quorum. It keeps running.",
    mixinStandardHelpOptions = true)
final class RemoveVoter extends AdminCommand {
  @Parameters(paramLabel = "ID", description = "The voter.")
  private int node;

  @Override
  protected void run(ClusterOperations client, PrintWriter out) throws IOException {
    List<Integer> voters = voters(client);
    if (!voters.contains(node)) {
      throw new IOException("node %d is not a voter; the voters are %s".formatted(node, voters));
    }
    // A broker repeats the request after an election, and may then find the voter gone.
    if (!client.removeVoter(node) && voters(client).contains(node)) {
      throw new IOException("node %d is still a voter: run this command again".formatted(node));
    }
    try {
      voters = voters(client);
    } catch (IOException _) {
      // The removal has succeeded. The earlier list is wrong only after a concurrent change.
    }
    out.println(outcome(node, voters));
  }

  static List<Integer> voters(ClusterOperations client) throws IOException {
    return Remove.quorum(client).currentVoters().stream().map(each -> each.replicaId()).toList();
  }

  static String outcome(int node, List<Integer> voters) {
    long votersLeft = voters.stream().filter(each -> each != node).count();
    return "node %d does not vote any more; voters left: %d%s"
        .formatted(
            node,
            votersLeft,
            votersLeft < 3
                ? ", and the quorum needs them all ('millrace cluster add-voter' adds one)"
                : "");
  }
}
