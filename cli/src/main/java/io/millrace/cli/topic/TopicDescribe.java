package io.millrace.cli.topic;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.Client;
import io.millrace.client.admin.GroupSummary;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.ops.lag.LagSample;
import io.millrace.ops.lag.QueueLag;
import io.millrace.ops.offset.Partitions;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.schema.text.Printable;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic describe`
@Command(
    name = "describe",
    description = "Shows the partitions of a topic, its own settings, and the groups that read it.",
    mixinStandardHelpOptions = true)
public final class TopicDescribe extends ClientCommand {
  @Parameters(paramLabel = "NAME")
  private String name = "";

  @Option(names = "-o", paramLabel = "FORMAT", description = "${COMPLETION-CANDIDATES}")
  private Output output = Output.table;

  @Override
  public int run(Client client, PrintWriter out) {
    TopicView topic = client.describe(name);
    List<TopicPartition> partitions = Partitions.of(topic);
    List<TopicPartition> led = Partitions.withLeader(List.of(topic));
    Map<TopicPartition, Long> starts = client.admin().offsets().start(led);
    Map<TopicPartition, Long> ends = client.admin().offsets().end(led);
    Map<TopicPartition, Long> sizes = client.admin().topics().sizes();
    Rows rows = new Rows("partition", "leader", "replicas", "in sync", "start", "end", "bytes");
    for (TopicPartition partition : partitions) {
      TopicView.Partition view = topic.partition(partition.partition());
      rows.add(
          partition.partition(),
          view.leader(),
          join(view.replicas()),
          join(view.inSync()),
          starts.getOrDefault(partition, Partitions.UNKNOWN),
          ends.getOrDefault(partition, Partitions.UNKNOWN),
          sizes.getOrDefault(partition, Partitions.UNKNOWN));
    }
    rows.print(out, output);
    if (!sizes.keySet().containsAll(partitions)) {
      say(TopicList.UNKNOWN_SIZES);
    }
    if (output == Output.table) {
      client.admin().settings().of(SettingsOf.TOPIC, name).stream()
          .filter(setting -> setting.isOwn())
          .forEach(
              setting ->
                  out.println(
                      setting.name() + "=" + Printable.text(String.valueOf(setting.value()))));
      // Show the partitions at once, even if a coordinator does not respond.
      out.flush();
      try {
        for (GroupSummary group : client.admin().groups().list()) {
          printIfReader(client, group, Set.copyOf(partitions), Set.copyOf(led), out);
        }
      } catch (ClientException.Refused | ClientException.TimedOut e) {
        say("not all groups that read it are known: " + e.getMessage());
      }
    }
    return OK;
  }

  /// A group reads the topic if it has an offset there, or a member with one of its partitions.
  private static void printIfReader(
      Client client,
      GroupSummary group,
      Set<TopicPartition> partitions,
      Set<TopicPartition> led,
      PrintWriter out) {
    String id = group.id();
    try {
      Optional<String> lag = lag(client, group, partitions, led);
      long members =
          client.admin().groups().describe(id).members().stream()
              .filter(member -> member.partitions().stream().anyMatch(partitions::contains))
              .count();
      if (lag.isPresent() || members > 0) {
        out.printf(
            "read by %s: %d member%s, %s%n",
            Printable.text(id), members, members == 1 ? "" : "s", lag.orElse("nothing committed"));
      }
    } catch (ClientException.Refused e) {
      // A deleted or unauthorized group must not hide the others.
      if (e.code() != ErrorCode.GROUP_ID_NOT_FOUND
          && e.code() != ErrorCode.GROUP_AUTHORIZATION_FAILED
          && e.code() != ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
        throw e;
      }
    }
  }

  /// Describes a group's lag in these partitions; empty if it has no offset there.
  private static Optional<String> lag(
      Client client, GroupSummary group, Set<TopicPartition> partitions, Set<TopicPartition> led) {
    if (QueueLag.isQueue(group.type())) {
      return Optional.of(QueueLag.of(client, group.id(), led).only(partitions))
          .filter(lag -> !lag.partitions().isEmpty())
          .map(QueueLag::summary);
    }
    return Optional.of(LagSample.of(client, group.id(), led).only(partitions))
        .filter(lag -> !lag.partitions().isEmpty() || !lag.leaderless().isEmpty())
        .map(LagSample::summary);
  }

  private static String join(List<Integer> nodes) {
    return nodes.stream().map(String::valueOf).collect(Collectors.joining(","));
  }
}
