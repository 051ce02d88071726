package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.client.admin.GroupDescription;
import io.millrace.client.admin.GroupHistory;
import io.millrace.coordinator.lag.PartitionLag;
import io.millrace.ops.cluster.ClusterActivity;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.ops.cluster.Inventory;
import io.millrace.ops.lag.GroupCensus;
import io.millrace.ops.lag.LagReport;
import io.millrace.ops.lag.LagSample;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeActivityResponse.GroupActivity;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Consumer groups and their lag.
final class GroupPages {
  /// The list names this many topics of a group.
  private static final int MAX_NAMED_TOPICS = 3;

  private GroupPages() {}

  static void list(Client client, Lines lines) throws IOException {
    Inventory cluster = Inventory.of(client);
    write(GroupCensus.of(cluster), ClusterActivity.of(cluster), lines);
  }

  /// Sends the groups, and then an error if those of some brokers are missing.
  static void write(GroupCensus groups, ClusterActivity activity, Lines lines) throws IOException {
    for (GroupCensus.Row row : groups.rows()) {
      GroupActivity recent = activity.groups().get(row.group().id());
      GroupCensus.TopicLag lag = row.total();
      lines.add(
          new JsonLine()
              .put("group", row.group().id())
              .put("type", row.group().type())
              .put("state", row.group().state())
              .put("members", row.members())
              .put(
                  "topics",
                  row.topics().keySet().stream()
                      .limit(MAX_NAMED_TOPICS)
                      .map(JsonLine::quoted)
                      .toList())
              .put("topicCount", row.topics().size())
              .raw("recordsOut", Rates.json(activity, recent == null ? -1 : recent.recordsOut()))
              .put("isGrowing", recent != null && recent.isGrowing())
              .put("seconds", lag.seconds())
              .put("behind", lag.records()));
    }
    requireComplete(groups);
  }

  static void requireComplete(GroupCensus groups) throws IOException {
    if (!groups.gaps().isEmpty()) {
      throw new IOException("Groups may be missing: " + String.join("; ", groups.gaps()));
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
              .put("partitions", member.partitions().size())
              .put("assigned", assigned(member)));
    }
  }

  private static List<String> assigned(GroupDescription.Member member) {
    Map<String, List<String>> byTopic = new TreeMap<>();
    for (TopicPartition each : member.partitions()) {
      byTopic
          .computeIfAbsent(each.topic(), _ -> new ArrayList<>())
          .add(Integer.toString(each.partition()));
    }
    return byTopic.entrySet().stream()
        .map(
            each ->
                new JsonLine()
                    .put("topic", each.getKey())
                    .put("partitions", each.getValue())
                    .toString())
        .toList();
  }

  /// Sends the type and the state of a group.
  static void summary(Client client, String id, Lines lines) throws IOException {
    GroupDescription group = client.admin().groups().describe(id);
    lines.add(
        new JsonLine()
            .put("type", group.type())
            .put("state", group.state())
            .put("members", group.members().size()));
  }

  /// Reports why a group has rebalanced, and which members dropped out.
  static void history(Client client, String id, Lines lines) throws IOException {
    GroupHistory history = client.admin().groups().history(id);
    if (!ClusterOperations.of(client).has(ApiKey.GROUP_HISTORY)) {
      throw new IOException("This cluster does not tell why a group has rebalanced.");
    }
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
    Masks masks = new Masks(client);
    LagReport report =
        LagReport.of(
            client, id, LagSample.of(client, id), record -> !masks.of(record).covers("key"));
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
}
