package io.millrace.cli.group;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.Client;
import io.millrace.client.admin.GroupDescription;
import io.millrace.client.admin.GroupHistory;
import io.millrace.ops.lag.GroupLags;
import io.millrace.ops.lag.LagSample;
import io.millrace.schema.text.Printable;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace group describe`
@Command(
    name = "describe",
    description = "Shows the members of a group, the partitions of each, and their lag.",
    mixinStandardHelpOptions = true)
public final class GroupDescribe extends ClientCommand {
  @Parameters(paramLabel = "GROUP")
  private String id = "";

  @Option(names = "-o", paramLabel = "FORMAT", description = "${COMPLETION-CANDIDATES}")
  private Output output = Output.table;

  @Override
  public int run(Client client, PrintWriter out) {
    GroupDescription group = client.admin().groups().describe(id);
    Optional<LagSample> lag = new GroupLags(client).of(id);
    if (output == Output.table) {
      out.printf(
          "%s, %s protocol, assignor %s, %d member%s, %s%n",
          group.state(),
          Printable.text(group.type()),
          Printable.text(group.assignor()),
          group.members().size(),
          group.members().size() == 1 ? "" : "s",
          lag.map(LagSample::summary).orElse("lag unknown"));
    }
    Rows rows =
        new Rows("member", "client", "host", "partitions", "awaited", "behind", "seconds")
            .heading("behind", "lag");
    for (GroupDescription.Member member : group.members()) {
      String instance = member.instanceId();
      Optional<LagSample> own = lag.map(all -> all.only(member.partitions()));
      rows.add(
          instance == null ? member.id() : instance,
          member.clientId(),
          member.host(),
          member.partitions().stream().map(String::valueOf).collect(Collectors.joining(",")),
          member.awaited().stream().map(String::valueOf).collect(Collectors.joining(",")),
          own.map(LagSample::records).orElse(GroupLags.UNKNOWN),
          own.map(LagSample::seconds).orElse(GroupLags.UNKNOWN));
    }
    rows.print(out, output);
    if (output == Output.table) {
      printHistory(client.admin().groups().history(id), out);
    }
    return OK;
  }

  private static void printHistory(GroupHistory history, PrintWriter out) {
    if (!history.rebalances().isEmpty()) {
      out.println(
          "rebalances: "
              + history.rebalances().entrySet().stream()
                  .map(each -> each.getKey() + " " + each.getValue())
                  .collect(Collectors.joining(", ")));
    }
    for (GroupHistory.Departure gone : history.departures()) {
      out.printf(
          "%s %s%s: %s%n",
          Instant.ofEpochMilli(gone.timeMs()).truncatedTo(ChronoUnit.SECONDS),
          Printable.text(gone.clientId()),
          gone.host(),
          gone.cause());
    }
  }
}
