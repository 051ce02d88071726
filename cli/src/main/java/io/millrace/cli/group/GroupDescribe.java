package io.millrace.cli.group;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.Client;
import io.millrace.client.admin.GroupDescription;
import io.millrace.client.admin.GroupHistory;
import io.millrace.client.admin.Setting;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.error.ClientException;
import io.millrace.ops.lag.GroupLags;
import io.millrace.ops.lag.LagSample;
import io.millrace.ops.lag.QueueLag;
import io.millrace.ops.queue.DeadLetterTopic;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.schema.text.Printable;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace group describe`
@Command(
    name = "describe",
    description =
        "Shows the members of a group, the partitions of each, their lag, and its own settings.",
    mixinStandardHelpOptions = true)
public final class GroupDescribe extends ClientCommand {
  @Parameters(paramLabel = "GROUP")
  private String id = "";

  @Option(names = "-o", paramLabel = "FORMAT", description = "${COMPLETION-CANDIDATES}")
  private Output output = Output.table;

  @Option(
      names = "--settings",
      description = "Shows all settings instead, also of a group that does not exist yet.")
  private boolean showsSettings;

  @Override
  public int run(Client client, PrintWriter out) {
    if (showsSettings) {
      printAllSettings(client, out);
      return OK;
    }
    GroupDescription group;
    try {
      group = client.admin().groups().describe(id);
    } catch (ClientException.Refused e) {
      if (e.code() == ErrorCode.GROUP_ID_NOT_FOUND
          && output == Output.table
          && printOwnSettings(client, out)) {
        out.flush();
        say("group '" + id + "' has settings, but does not exist until a consumer joins it");
        return NOT_FOUND;
      }
      throw e;
    }
    if (QueueLag.isQueue(group.type())) {
      printQueue(client, group, out);
    } else {
      printGroup(client, group, out);
    }
    if (output == Output.table) {
      printHistory(client.admin().groups().history(id), out);
      // No setting applies to a classic group.
      if (!group.type().equals("classic")) {
        var _ = printOwnSettings(client, out);
      }
    }
    return OK;
  }

  private void printGroup(Client client, GroupDescription group, PrintWriter out) {
    Optional<LagSample> lag = new GroupLags(client).of(id);
    printHeading(group, lag.map(LagSample::summary), out);
    Rows rows = rows();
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
  }

  /// Members of a share group share partitions, so each has the whole lag of its partitions.
  private void printQueue(Client client, GroupDescription group, PrintWriter out) {
    Optional<QueueLag> lag = new GroupLags(client).ofQueue(id);
    printHeading(group, lag.map(QueueLag::summary), out);
    Rows rows = rows();
    for (GroupDescription.Member member : group.members()) {
      Optional<QueueLag> own = lag.map(all -> all.only(member.partitions()));
      rows.add(
          member.id(),
          member.clientId(),
          member.host(),
          member.partitions().stream().map(String::valueOf).collect(Collectors.joining(",")),
          "",
          own.map(QueueLag::records).orElse(GroupLags.UNKNOWN),
          own.map(QueueLag::seconds).orElse(GroupLags.UNKNOWN));
    }
    rows.print(out, output);
  }

  private static Rows rows() {
    return new Rows("member", "client", "host", "partitions", "awaited", "behind", "seconds")
        .heading("behind", "lag");
  }

  private void printHeading(GroupDescription group, Optional<String> lag, PrintWriter out) {
    if (output == Output.table) {
      out.printf(
          "%s, %s protocol, assignor %s, %d member%s, %s%n",
          group.state(),
          Printable.text(group.type()),
          Printable.text(group.assignor()),
          group.members().size(),
          group.members().size() == 1 ? "" : "s",
          lag.orElse("lag unknown"));
    }
  }

  private void printAllSettings(Client client, PrintWriter out) {
    Rows rows = new Rows("setting", "value", "from");
    for (Setting setting : client.admin().settings().of(SettingsOf.GROUP, id)) {
      rows.add(
          setting.name(),
          Objects.requireNonNullElse(setting.value(), ""),
          setting.origin().toString().toLowerCase(Locale.ROOT).replace('_', ' '));
    }
    rows.print(out, output);
  }

  /// Returns whether the group has any.
  private boolean printOwnSettings(Client client, PrintWriter out) {
    List<Setting> own;
    try {
      own =
          client.admin().settings().of(SettingsOf.GROUP, id).stream()
              .filter(Setting::isOwn)
              .toList();
    } catch (ClientException.Refused e) {
      return false; // The user may not see them, or the cluster has no settings for groups.
    }
    for (Setting setting : own) {
      String value = Objects.requireNonNullElse(setting.value(), "");
      out.println(setting.name() + "=" + Printable.text(value));
      if (setting.name().equals(DeadLetterTopic.SETTING) && !value.isEmpty()) {
        DeadLetterTopic.problem(client, value)
            .ifPresent(problem -> out.println("  " + Printable.message(problem)));
      }
    }
    return !own.isEmpty();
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
