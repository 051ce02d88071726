package io.millrace.cli.client;

import io.millrace.client.Client;
import io.millrace.client.admin.GroupSummary;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace group list`
@Command(
    name = "list",
    aliases = "ls",
    description = "Lists groups, and how far each is behind.",
    mixinStandardHelpOptions = true)
final class GroupList extends ClientCommand {

  @Option(names = "--type", paramLabel = "TYPE", description = "Only classic or consumer groups.")
  private String type = "";

  @Option(names = "--lagging", description = "Only groups that are behind, or may be.")
  private boolean isLaggingOnly;

  @Option(names = "-o", paramLabel = "FORMAT", description = "${COMPLETION-CANDIDATES}")
  private Output output = Output.table;

  @Override
  int run(Client client, PrintWriter out) {
    Rows rows = new Rows("group", "type", "state", "behind", "seconds");
    OptionalLags lags = new OptionalLags(client);
    for (GroupSummary group : client.admin().groups().list()) {
      if (type.isEmpty() || group.type().equalsIgnoreCase(type)) {
        LagSample lag = lags.of(group.id()).orElse(null);
        if (lag == null || !lag.leaderless().isEmpty()) {
          rows.add(
              group.id(), group.type(), group.state(), OptionalLags.UNKNOWN, OptionalLags.UNKNOWN);
        } else if (!isLaggingOnly || lag.records() > 0) {
          rows.add(group.id(), group.type(), group.state(), lag.records(), lag.seconds());
        }
      }
    }
    rows.print(out, output);
    return OK;
  }
}
