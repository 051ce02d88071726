package io.millrace.cli.cluster;

import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.DescribeQuorumResponse;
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
  protected void run(ClusterOperations client, PrintWriter out)
      throws IOException, InterruptedException {
    List<Integer> voters = retries().despiteLostNodes(() -> voters(client));
    if (!voters.contains(node)) {
      throw new IOException("node %d is not a voter; the voters are %s".formatted(node, voters));
    }
    // A broker repeats the request after an election, and may then find the voter gone.
    if (!retries().despiteLostNodes(() -> client.removeVoter(node))
        && retries().despiteLostNodes(() -> voters(client)).contains(node)) {
      throw new IOException("node %d is still a voter: run this command again".formatted(node));
    }
    out.println(outcome(client, node, voters));
  }

  private static List<Integer> voters(ClusterOperations client) throws IOException {
    return voters(Remove.quorum(client));
  }

  static List<Integer> voters(DescribeQuorumResponse.PartitionData quorum) {
    return quorum.currentVoters().stream().map(each -> each.replicaId()).toList();
  }

  /// @param earlier the voters before the removal, which may have changed since
  static String outcome(ClusterOperations client, int node, List<Integer> earlier) {
    List<Integer> voters;
    try {
      voters = voters(client);
    } catch (IOException _) {
      // The removal has succeeded, so the command must not fail.
      voters = earlier;
    }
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
