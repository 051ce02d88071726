package io.millrace.cli.cluster;

import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.DescribeQuorumResponse;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace cluster remove-voter`: takes a voter out of the metadata quorum, like Kafka's
/// `kafka-metadata-quorum remove-controller`. Unlike that, it can be repeated.
@Command(
    name = "remove-voter",
    description = "Takes a node out of the voters of the metadata quorum. It keeps running.",
    mixinStandardHelpOptions = true)
final class RemoveVoter extends AdminCommand {
  @Parameters(paramLabel = "ID", description = "The voter.")
  private int node;

  @Override
  protected void run(ClusterOperations client, PrintWriter out) throws IOException {
    DescribeQuorumResponse.PartitionData quorum = Remove.quorum(client);
    List<Integer> voters = ids(quorum.currentVoters());
    if (voters.contains(node)) {
      // A broker repeats the request after an election, and may then find the voter gone.
      if (!client.removeVoter(node) && ids(Remove.quorum(client).currentVoters()).contains(node)) {
        throw new IOException("node %d is still a voter: run this command again".formatted(node));
      }
      out.println(outcome(node, voters.size() - 1));
    } else if (ids(quorum.observers()).contains(node)
        || client.cluster().brokers().stream().anyMatch(each -> each.brokerId() == node)) {
      out.printf(
          "node %d is not a voter, so nothing was changed; the voters are %s%n", node, voters);
    } else {
      throw new IOException("node %d is not a voter; the voters are %s".formatted(node, voters));
    }
  }

  private static List<Integer> ids(List<DescribeQuorumResponse.ReplicaState> replicas) {
    return replicas.stream().map(each -> each.replicaId()).toList();
  }

  static String outcome(int node, int votersLeft) {
    return "node %d does not vote any more; voters left: %d%s"
        .formatted(
            node,
            votersLeft,
            votersLeft < 3
                ? ", and the quorum needs them all ('millrace cluster add-voter' adds one)"
                : "");
  }
}
