package io.millrace.cli.client;

import io.millrace.client.Client;
import io.millrace.client.admin.GroupSummary;
import io.millrace.client.error.ClientException;
import io.millrace.protocol.TopicPartition;
import java.io.PrintWriter;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace group list`
@Command(
    name = "list",
    description = "Lists groups, and how far each is behind.",
    mixinStandardHelpOptions = true)
final class GroupList extends ClientCommand {
  private static final long UNKNOWN = -1;

  @Option(names = "--type", paramLabel = "TYPE", description = "Only classic or consumer groups.")
  private String type = "";

  @Option(names = "--lagging", description = "Only groups that are behind, or may be.")
  private boolean isLaggingOnly;

  @Option(names = "-o", paramLabel = "FORMAT", description = "${COMPLETION-CANDIDATES}")
  private Output output = Output.table;

  @Override
  int run(Client client, PrintWriter out) {
    Rows rows = new Rows("group", "type", "state", "behind", "seconds");
    Set<TopicPartition> led = LagSample.led(client);
    for (GroupSummary group : client.admin().groups().list()) {
      if (type.isEmpty() || group.type().equalsIgnoreCase(type)) {
        LagSample lag = lag(client, group, led);
        if (lag == null || !lag.leaderless().isEmpty()) {
          rows.add(group.id(), group.type(), group.state(), UNKNOWN, UNKNOWN);
        } else if (!isLaggingOnly || lag.records() > 0) {
          rows.add(group.id(), group.type(), group.state(), lag.records(), lag.seconds());
        }
      }
    }
    rows.print(out, output);
    return OK;
  }

  /// Null if the cluster refuses: a user may be allowed to list a group, but not to describe it.
  private static @Nullable LagSample lag(
      Client client, GroupSummary group, Set<TopicPartition> led) {
    try {
      return LagSample.of(client, group.id(), led);
    } catch (ClientException.Refused e) {
      return null;
    }
  }
}
