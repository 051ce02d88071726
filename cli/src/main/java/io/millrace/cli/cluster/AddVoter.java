package io.millrace.cli.cluster;

import io.millrace.host.Net;
import io.millrace.ops.cluster.ClusterOperations;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace cluster add-voter`: adds a running controller to the metadata quorum, like Kafka's
/// `kafka-metadata-quorum add-controller`.
@Command(
    name = "add-voter",
    description = "Adds a running controller to the voters of the metadata quorum.",
    mixinStandardHelpOptions = true)
final class AddVoter extends AdminCommand {
  @SuppressWarnings("NullAway.Init") // required
  @Option(
      names = "--voter",
      required = true,
      paramLabel = "ID@HOST:PORT",
      description = "The node and its controller listener.")
  private String voter;

  @Override
  protected void run(ClusterOperations client, PrintWriter out) throws IOException {
    int at = voter.indexOf('@');
    int id = id(voter.substring(0, Math.max(0, at)));
    Net.Endpoint address = address("--voter", voter.substring(at + 1));
    client.addVoter(id, address);
    out.println("node " + id + " keeps the metadata now");
  }

  private int id(String text) {
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException e) {
      throw usageError(
          "--voter", "'" + voter + "' does not begin with the id of a node, such as 2@");
    }
  }
}
