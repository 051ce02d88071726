package io.millrace.cli.group;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.Client;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace group export`
@Command(
    name = "export",
    description = "Prints the offsets of a group, as group seek --to-file reads them.",
    mixinStandardHelpOptions = true)
final class GroupExport extends ClientCommand {
  @Parameters(paramLabel = "GROUP")
  private String id = "";

  @Override
  public int run(Client client, PrintWriter out) {
    client.admin().groups().describe(id);
    client
        .admin()
        .groups()
        .offsets(id)
        .forEach(
            (partition, offset) ->
                out.println(partition.topic() + "\t" + partition.partition() + "\t" + offset));
    return OK;
  }
}
