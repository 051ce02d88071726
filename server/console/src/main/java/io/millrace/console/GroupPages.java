package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.client.admin.GroupDescription;
import io.millrace.client.admin.GroupHistory;
import io.millrace.client.admin.GroupSummary;
import io.millrace.coordinator.lag.PartitionLag;
import io.millrace.ops.lag.GroupLags;
import io.millrace.ops.lag.LagReport;
import io.millrace.ops.lag.LagSample;
import io.millrace.ops.offset.GroupPosition;
import io.millrace.ops.offset.Partitions;
import io.millrace.ops.offset.Position;
import io.millrace.protocol.TopicPartition;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Consumer groups and their lag.
final class GroupPages {
  private GroupPages() {}

  static void list(Client client, Lines lines) throws IOException {
    GroupLags lags = new GroupLags(client);
    for (GroupSummary group : client.admin().groups().list()) {
      lines.add(
          new JsonLine()
              .put("group", group.id())
              .put("type", group.type())
              .put("state", group.state())
              .put("behind", lags.total(group).records()));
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

  /// Reports why a group has rebalanced, and which members dropped out.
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

  /// Reports why a group lags, and the remedy.
  static void explain(Client client, String id, Lines lines)
      throws IOException, InterruptedException {
    LagReport report = LagReport.of(client, id);
    String unknown =
        report.now().leaderless().stream()
            .map(partition -> "; " + partition + " has no leader, so its lag is unknown")
            .collect(Collectors.joining());
    lines.add(
        new JsonLine()
            .put("behind", report.now().records())
            .put("what", report.verdict().what() + unknown)
            .put("cure", report.verdict().cure()));
  }

  /// Resets the offsets of a group, in all its partitions or in those of one topic.
  static void seek(Client client, Parameters given, Lines lines) throws IOException {
    String id = given.text("group");
    GroupPosition group = GroupPosition.of(client.admin(), id);
    Set<TopicPartition> partitions = new TreeSet<>(group.offsets().keySet());
    String topic = given.text("topic", "");
    if (!topic.isEmpty()) {
      partitions.clear();
      partitions.addAll(Partitions.of(client.describe(topic)));
    }
    if (partitions.isEmpty()) {
      throw new IllegalArgumentException("the group has no offsets yet; name a topic");
    }
    Map<TopicPartition, Long> wanted =
        Position.ofWeb(given.text("to")).in(client, client.admin().offsets(), partitions);
    group.seek(wanted);
    lines.add(new JsonLine().put("partitions", wanted.size()));
  }
}
