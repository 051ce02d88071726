package io.millrace.cli.group;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.client.Glob;
import io.millrace.client.Client;
import io.millrace.client.admin.GroupSummary;
import io.millrace.ops.lag.GroupLags;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace group list`
@Command(
    name = "list",
    aliases = "ls",
    description = "Lists groups with their lag.",
    mixinStandardHelpOptions = true)
public final class GroupList extends ClientCommand {

  @Parameters(
      arity = "0..1",
      paramLabel = "PATTERN",
      description = "Only groups that match; * is a wildcard.")
  private String pattern = "*";

  @Option(names = "--ignore-case", description = "Matches the pattern in any case.")
  private boolean ignoresCase;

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
    Glob ids = new Glob(pattern, ignoresCase);
    GroupLags lags = new GroupLags(client);
    for (GroupSummary group : client.admin().groups().list()) {
      if (ids.matches(group.id()) && (type.isEmpty() || group.type().equalsIgnoreCase(type))) {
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
