package io.millrace.cli.kafka;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.admin.Admin;
import io.millrace.client.admin.GroupDescription;
import io.millrace.client.admin.GroupSummary;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.ops.offset.Partitions;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.schema.text.Printable;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/// `kafka-consumer-groups`
final class ConsumerGroupsTool {
  private static final String FLAGS =
      Target.FLAGS + " list describe group= all-groups offsets timeout=";
  private static final List<String> TITLES =
      List.of(
          "GROUP",
          "TOPIC",
          "PARTITION",
          "CURRENT-OFFSET",
          "LOG-END-OFFSET",
          "LAG",
          "CONSUMER-ID",
          "HOST",
          "CLIENT-ID");

  /// The minimum widths of all columns but the last.
  private static final List<Integer> WIDTHS = List.of(15, 15, 10, 15, 15, 15, 15, 15);

  private static final String NONE = "-";

  private ConsumerGroupsTool() {}

  static int run(Invocation call) {
    Flags flags = new Flags(call.args(), FLAGS);
    boolean isList = flags.oneOf("list", "describe").equals("list");
    boolean isAll = isList || flags.oneOf("group", "all-groups").equals("all-groups");
    flags.forbid("list", "group", "offsets");
    try (Cluster cluster = Target.of(call, flags).cluster(Target.PATIENCE)) {
      Admin admin = Admin.of(cluster);
      List<String> groups =
          isAll
              ? admin.groups().list().stream()
                  .filter(group -> !group.type().matches("(?i)share|streams"))
                  .map(GroupSummary::id)
                  .toList()
              : flags.all("group");
      for (String group : groups) {
        if (isList) {
          call.out().println(Printable.text(group));
        } else {
          describe(call, admin, group);
        }
      }
    }
    return ClientCommand.OK;
  }

  private static void describe(Invocation call, Admin admin, String id) {
    GroupDescription group;
    try {
      group = admin.groups().describe(id);
    } catch (ClientException.Refused e) {
      if (e.code() != ErrorCode.GROUP_ID_NOT_FOUND) {
        throw e;
      }
      printNotFound(call, id, "not found");
      return;
    }
    if (group.type().matches("share|streams")) {
      printNotFound(call, id, "is not a consumer group");
      return;
    }
    if (group.members().isEmpty()) {
      call.err().println("\nConsumer group '" + Printable.text(id) + "' has no active members.");
    } else if (!group.state().equalsIgnoreCase("Stable")) {
      call.err().println("\nWarning: Consumer group '" + Printable.text(id) + "' is rebalancing.");
    }
    Map<TopicPartition, Long> offsets = admin.groups().offsets(id);
    Map<TopicPartition, List<String>> owners = new TreeMap<>();
    offsets.keySet().forEach(partition -> owners.put(partition, List.of(NONE, NONE, NONE)));
    for (GroupDescription.Member member : group.members()) {
      member
          .partitions()
          .forEach(
              partition ->
                  owners.put(partition, List.of(member.id(), member.host(), member.clientId())));
    }
    if (owners.isEmpty()) {
      return;
    }
    Map<TopicPartition, Long> ends =
        admin
            .offsets()
            .end(
                Partitions.withLeader(admin.topics().list()).stream()
                    .filter(owners::containsKey)
                    .toList());
    List<List<String>> rows = new ArrayList<>(List.of(TITLES));
    owners.forEach(
        (partition, owner) -> {
          Long offset = offsets.get(partition);
          Long end = ends.get(partition);
          Stream<String> position =
              Stream.of(
                  id,
                  partition.topic(),
                  String.valueOf(partition.partition()),
                  Objects.toString(offset, NONE),
                  Objects.toString(end, NONE),
                  offset == null || end == null ? NONE : String.valueOf(end - offset));
          rows.add(Stream.concat(position, owner.stream()).map(Printable::text).toList());
        });
    print(rows, call.out());
  }

  private static void printNotFound(Invocation call, String id, String why) {
    call.out()
        .println(
            "\nError: Executing consumer group command failed due to GroupIdNotFoundException: Group "
                + Printable.text(id)
                + " "
                + why
                + ".");
  }

  private static void print(List<List<String>> rows, PrintStream out) {
    StringBuilder format = new StringBuilder();
    for (int i = 0; i < WIDTHS.size(); i++) {
      int width = WIDTHS.get(i);
      for (List<String> row : rows) {
        width = Math.max(width, row.get(i).length());
      }
      format.append("%-").append(width).append("s ");
    }
    out.println();
    rows.forEach(row -> out.printf(format + "%s%n", row.toArray()));
  }
}
