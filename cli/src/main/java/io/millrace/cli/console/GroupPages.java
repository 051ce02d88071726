package io.millrace.cli.console;

import io.millrace.cli.client.LagReport;
import io.millrace.cli.client.LagSample;
import io.millrace.cli.client.Partitions;
import io.millrace.cli.client.Position;
import io.millrace.cli.text.JsonLine;
import io.millrace.client.Client;
import io.millrace.client.admin.GroupDescription;
import io.millrace.client.admin.GroupHistory;
import io.millrace.client.admin.GroupSummary;
import io.millrace.coordinator.lag.PartitionLag;
import io.millrace.protocol.TopicPartition;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Groups, how far behind they are, and why.
final class GroupPages {
  private GroupPages() {}

  static void list(Client client, Lines lines) throws IOException {
    Map<GroupSummary, Map<TopicPartition, Long>> offsets = new LinkedHashMap<>();
    Set<TopicPartition> partitions = new TreeSet<>();
    for (GroupSummary group : client.admin().groups().list()) {
      Map<TopicPartition, Long> committed = client.admin().groups().offsets(group.id());
      offsets.put(group, committed);
      partitions.addAll(committed.keySet());
    }
    partitions.retainAll(Set.copyOf(Partitions.led(client.admin().topics().list())));
    Map<TopicPartition, Long> ends = client.admin().offsets().end(partitions);
    for (Map.Entry<GroupSummary, Map<TopicPartition, Long>> group : offsets.entrySet()) {
      long behind = 0;
      for (Map.Entry<TopicPartition, Long> each : group.getValue().entrySet()) {
        behind += Math.max(0, ends.getOrDefault(each.getKey(), 0L) - each.getValue());
      }
      lines.add(
          new JsonLine()
              .put("group", group.getKey().id())
              .put("type", group.getKey().type())
              .put("state", group.getKey().state())
              .put("behind", behind));
    }
  }

  static void describe(Client client, String id, Lines lines) throws IOException {
    GroupDescription group = client.admin().groups().describe(id);
    LagSample now = LagSample.of(client, id);
    for (Map.Entry<TopicPartition, PartitionLag> each : now.partitions().entrySet()) {
      TopicPartition partition = each.getKey();
      PartitionLag waiting = each.getValue();
      lines.add(
          new JsonLine()
              .put("topic", partition.topic())
              .put("partition", partition.partition())
              .put("next", waiting.committed())
              .put("end", waiting.end())
              .put("behind", waiting.records())
              .put("seconds", (long) waiting.seconds().orElse(-1))
              .put("member", LagReport.memberOf(group, partition).orElse("")));
    }
  }

  static void members(Client client, String id, Lines lines) throws IOException {
    for (GroupDescription.Member member : client.admin().groups().describe(id).members()) {
      lines.add(
          new JsonLine()
              .put("member", member.id())
              .put("client", member.clientId())
              .put("host", member.host())
              .put("partitions", member.partitions().size()));
    }
  }

  /// Says why a group has rebalanced, and who dropped out.
  static void history(Client client, String id, Lines lines) throws IOException {
    GroupHistory history = client.admin().groups().history(id);
    for (Map.Entry<String, Long> cause : history.rebalances().entrySet()) {
      lines.add(new JsonLine().put("cause", cause.getKey()).put("count", cause.getValue()));
    }
    for (GroupHistory.Departure gone : history.departures()) {
      lines.add(
          new JsonLine()
              .put("gone", gone.clientId() + gone.host())
              .put("why", gone.cause())
              .put("time", Instant.ofEpochMilli(gone.timeMs()).toString()));
    }
  }

  /// Says why a group is behind, and what helps.
  static void explain(Client client, String id, Lines lines)
      throws IOException, InterruptedException {
    LagReport report = LagReport.of(client, id);
    String unknown =
        report.now().leaderless().stream()
            .map(partition -> "; " + partition + " has no leader, so what waits there is not known")
            .collect(Collectors.joining());
    lines.add(
        new JsonLine()
            .put("behind", report.now().records())
            .put("what", report.verdict().what() + unknown)
            .put("cure", report.verdict().cure()));
  }

  /// Has a group go on from another position, in all partitions or in those of one topic.
  static void seek(Client client, Parameters given, Lines lines) throws IOException {
    String id = given.text("group");
    Set<TopicPartition> partitions = new TreeSet<>(client.admin().groups().offsets(id).keySet());
    String topic = given.text("topic", "");
    if (!topic.isEmpty()) {
      partitions.clear();
      partitions.addAll(Partitions.of(client.describe(topic)));
    }
    if (partitions.isEmpty()) {
      throw new IllegalArgumentException("the group has no offsets yet; name a topic");
    }
    Map<TopicPartition, Long> wanted =
        Position.parse(given.text("to"), Instant.now(), ZoneId.systemDefault())
            .in(client, client.admin().offsets(), partitions);
    client.admin().groups().seek(id, wanted);
    lines.add(new JsonLine().put("partitions", wanted.size()));
  }
}
