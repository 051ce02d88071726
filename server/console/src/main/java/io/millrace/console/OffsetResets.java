package io.millrace.console;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.client.Client;
import io.millrace.client.cluster.TopicView;
import io.millrace.ops.offset.GroupPosition;
import io.millrace.ops.offset.Partitions;
import io.millrace.ops.offset.Position;
import io.millrace.protocol.TopicPartition;
import io.millrace.schema.model.Json;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Previews and resets the offsets of a group: in all its partitions, in those of one topic, or in
/// a single one.
final class OffsetResets {
  private OffsetResets() {}

  /// Sends the offset of each partition now, and what it would be.
  static void preview(Client client, Parameters given, Lines lines) throws IOException {
    Map<TopicPartition, Long> now = GroupPosition.of(client.admin(), given.text("group")).offsets();
    for (Map.Entry<TopicPartition, Long> each : wanted(client, given, now).entrySet()) {
      lines.add(
          new JsonLine()
              .put("topic", each.getKey().topic())
              .put("partition", each.getKey().partition())
              .put("now", now.getOrDefault(each.getKey(), Partitions.UNKNOWN))
              .put("then", each.getValue()));
    }
  }

  /// @param previewed the lines of [#preview], since a position such as `end` or `-1h` has moved
  ///   meanwhile. Without them, the parameters count
  static void seek(Client client, Parameters given, String previewed, Lines lines)
      throws IOException {
    GroupPosition group = GroupPosition.of(client.admin(), given.text("group"));
    Map<TopicPartition, Long> wanted =
        given.text("previewed", "no").equals("yes")
            ? parse(previewed)
            : wanted(client, given, group.offsets());
    group.seek(wanted);
    lines.add(new JsonLine().put("partitions", wanted.size()));
  }

  private static Map<TopicPartition, Long> parse(String previewed) throws IOException {
    Map<TopicPartition, Long> offsets = new TreeMap<>();
    for (String text : previewed.split("\n", -1)) {
      JsonNode line = Json.parse(text);
      if (!line.path("topic").isTextual()
          || line.path("partition").asInt(-1) < 0
          || line.path("then").asLong(-1) < 0) {
        throw new IllegalArgumentException("'" + Json.excerpt(text) + "' is no line of a preview");
      }
      offsets.put(
          new TopicPartition(line.path("topic").asText(), line.path("partition").asInt()),
          line.path("then").asLong());
    }
    return offsets;
  }

  private static Map<TopicPartition, Long> wanted(
      Client client, Parameters given, Map<TopicPartition, Long> now) {
    String topic = given.text("topic", "");
    boolean isSingle = !given.text("partition", "").isEmpty();
    Collection<TopicPartition> partitions = now.keySet();
    if (!topic.isEmpty()) {
      TopicView view = client.describe(topic);
      partitions =
          isSingle ? List.of(view.named(given.number("partition", 0))) : Partitions.of(view);
    } else if (isSingle) {
      throw new IllegalArgumentException("a partition needs its topic");
    } else if (partitions.isEmpty()) {
      throw new IllegalArgumentException("the group has no offsets yet; name a topic");
    }
    return new TreeMap<>(
        Position.ofWeb(given.text("to")).in(client, client.admin().offsets(), partitions));
  }
}
