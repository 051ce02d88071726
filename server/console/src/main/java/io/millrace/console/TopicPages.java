package io.millrace.console;

import static io.millrace.ops.offset.Partitions.UNKNOWN;

import io.millrace.client.Client;
import io.millrace.client.admin.DeletedTopic;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.admin.Setting;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.ops.cluster.ClusterActivity;
import io.millrace.ops.cluster.Inventory;
import io.millrace.ops.offset.Partitions;
import io.millrace.ops.offset.Position;
import io.millrace.ops.offset.TopicFigures;
import io.millrace.ops.text.SettingUnits;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeActivityResponse.TopicActivity;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.schema.model.Json;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Topics, their partitions and their settings.
final class TopicPages {

  private TopicPages() {}

  static void list(Client client, Lines lines) throws IOException {
    summarize(Inventory.of(client), "", lines);
  }

  /// Sends a line for each topic, with its size and its rates.
  ///
  /// @param only the name of the only topic, or empty
  static void summarize(Inventory cluster, String only, Lines lines) throws IOException {
    TopicFigures figures = TopicFigures.of(cluster);
    ClusterActivity activity = ClusterActivity.of(cluster, only);
    for (TopicView topic : cluster.topics()) {
      TopicActivity rates = activity.topic(topic.name());
      lines.add(
          new JsonLine()
              .put("topic", topic.name())
              .put("isInternal", topic.isInternal())
              .put("partitions", topic.partitions().size())
              .put("replicas", topic.partition(0).replicas().size())
              .put("records", figures.records(topic))
              .put("uncounted", figures.uncounted(topic))
              .put("offline", topic.partitions().stream().filter(each -> each.leader() < 0).count())
              .put("bytes", Partitions.bytes(topic, figures.sizes()))
              .put("storeBytes", activity.storeBytes(topic.name()))
              .raw("recordsIn", Rates.json(activity, rates.recordsIn()))
              .raw("bytesIn", Rates.json(activity, rates.bytesIn()))
              .raw("bytesOut", Rates.json(activity, rates.bytesOut())));
    }
  }

  static void listDeleted(Client client, Lines lines) throws IOException {
    for (DeletedTopic topic : client.admin().topics().listDeleted().reversed()) {
      lines.add(
          new JsonLine()
              .put("topic", topic.name())
              .put("id", topic.id().toString())
              .put("partitions", topic.partitions())
              .put("deletedMs", topic.deletedAt().toEpochMilli())
              .put("expiresMs", topic.expiresAt().toEpochMilli()));
    }
  }

  static void undelete(Client client, Parameters given) {
    String id = given.text("id");
    DeletedTopic topic =
        client.admin().topics().listLatestDeleted().stream()
            .filter(each -> each.id().toString().equals(id))
            .findFirst()
            .orElseThrow(
                () ->
                    new ClientException.Refused(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                        "there is no deleted topic with id " + id));
    client.admin().topics().undelete(topic, given.text("as", topic.name()));
  }

  static void partitions(Client client, String name, Lines lines) throws IOException {
    TopicView topic = client.describe(name);
    Inventory cluster = Inventory.of(client, List.of(topic));
    TopicFigures figures = TopicFigures.of(cluster);
    List<Long> stored = ClusterActivity.of(cluster, name).topic(name).storeBytes();
    for (TopicPartition each : Partitions.of(topic)) {
      TopicView.Partition partition = topic.partition(each.partition());
      lines.add(
          new JsonLine()
              .put("partition", each.partition())
              .put("leader", partition.leader())
              .put("replicas", partition.replicas().toString())
              .put("inSync", partition.inSync().toString())
              .put("start", figures.starts().getOrDefault(each, UNKNOWN))
              .put("end", figures.ends().getOrDefault(each, UNKNOWN))
              .put("bytes", figures.sizes().getOrDefault(each, UNKNOWN))
              .put(
                  "storeBytes",
                  each.partition() < stored.size() ? stored.get(each.partition()) : 0));
    }
  }

  /// The settings of a topic or a node.
  static void settings(Client client, SettingsOf kind, String name, Lines lines)
      throws IOException {
    for (Setting setting : client.admin().settings().of(kind, name)) {
      lines.add(
          new JsonLine()
              .put("name", setting.name())
              .put("value", setting.isSecret() ? "(secret)" : setting.value())
              .put("origin", setting.origin().name().toLowerCase(Locale.ROOT))
              .put("isOwn", setting.isOwn()));
    }
  }

  /// @param body settings, as `name=value` on each line, if the parameter `settings` is `yes`.
  ///   Earlier versions ignored the body, so scripts may send any
  static void create(Client client, Parameters given, String body) {
    Map<String, String> settings = new TreeMap<>();
    String lines = given.text("settings", "no").equals("yes") ? body : "";
    for (String line : lines.lines().filter(each -> !each.isBlank()).toList()) {
      String[] parts = line.split("=", 2);
      String name = parts[0].strip();
      if (parts.length < 2 || name.isEmpty()) {
        throw new IllegalArgumentException(
            "'" + Json.excerpt(line) + "' is not a setting such as retention.ms=7d");
      } else if (settings.put(name, SettingUnits.plain(name, parts[1].strip())) != null) {
        throw new IllegalArgumentException(name + " is given twice");
      }
    }
    client
        .admin()
        .topics()
        .create(
            new NewTopic(
                given.text("topic"),
                given.number("partitions", -1),
                given.number("replicas", -1),
                settings));
  }

  /// Deletes the records before a position.
  static void trim(Client client, Parameters given, Lines lines) throws IOException {
    List<TopicPartition> partitions = Partitions.of(client.describe(given.text("topic")));
    Map<TopicPartition, Long> starts = client.admin().offsets().start(partitions);
    Map<TopicPartition, Long> to =
        Position.ofWeb(given.text("before")).in(client, client.admin().offsets(), partitions);
    client.admin().topics().trim(to);
    lines.add(
        new JsonLine()
            .put(
                "records",
                to.entrySet().stream()
                    .mapToLong(each -> each.getValue() - starts.getOrDefault(each.getKey(), 0L))
                    .sum()));
  }

  /// Sets a setting, or deletes it if the value is empty.
  static void set(Client client, SettingsOf kind, String of, Parameters given) {
    String value = SettingUnits.plain(given.text("name"), given.text("value", ""));
    client
        .admin()
        .settings()
        .change(
            kind,
            of,
            Map.of(given.text("name"), value.isEmpty() ? Optional.empty() : Optional.of(value)));
  }
}
