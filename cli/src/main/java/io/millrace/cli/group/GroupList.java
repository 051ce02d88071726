package io.millrace.cli.group;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.Client;
import io.millrace.client.admin.GroupSummary;
import io.millrace.ops.lag.GroupLags;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace group list`
@Command(
    name = "list",
    aliases = "ls",
    description = "Lists groups with their lag.",
    mixinStandardHelpOptions = true)
public final class GroupList extends ClientCommand {

  @Option(
      names = "--type",
      paramLabel = "TYPE",
      description = "Only classic, consumer, share or streams groups.")
  private String type = "";

  @Option(names = "--lagging", description = "Only groups that lag, or whose lag is unknown.")
  private boolean isLaggingOnly;

  @Option(names = "-o", paramLabel = "FORMAT", description = "${COMPLETION-CANDIDATES}")
  private Output output = Output.table;

  @Override
  public int run(Client client, PrintWriter out) {
    Rows rows = new Rows("group", "type", "state", "behind", "seconds").heading("behind", "lag");
    GroupLags lags = new GroupLags(client);
    for (GroupSummary group : client.admin().groups().list()) {
      if (type.isEmpty() || group.type().equalsIgnoreCase(type)) {
        GroupLags.Total lag = lags.total(group);
        if (!isLaggingOnly || lag.records() != 0) {
          rows.add(group.id(), group.type(), group.state(), lag.records(), lag.seconds());
        }
      }
    }
    rows.print(out, output);
    return OK;
  }
}
