package io.millrace.cli.group;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.Client;
import io.millrace.ops.lag.QueueLag;
import io.millrace.ops.offset.GroupPosition;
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
    String type = client.admin().groups().describe(id).type();
    new GroupPosition(client.admin(), id, QueueLag.isQueue(type))
        .offsets()
        .forEach(
            (partition, offset) ->
                out.println(partition.topic() + "\t" + partition.partition() + "\t" + offset));
    return OK;
  }
}
