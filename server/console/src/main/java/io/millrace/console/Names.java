package io.millrace.console;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.client.Client;
import io.millrace.client.cluster.TopicView;
import io.millrace.ops.cluster.Inventory;
import io.millrace.ops.lag.GroupCensus;
import io.millrace.schema.Registry;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.util.List;

/// The names that the search box finds, and that lists show until they have their figures.
final class Names {
  private Names() {}

  /// Sends a line for each topic, group or subject, as the parameter `of` says. Each kind has its
  /// own request, so that a failure of one hides no other.
  static void write(Client client, Registry registry, Parameters given, Lines lines)
      throws IOException {
    switch (given.text("of", "topics")) {
      case "topics" -> {
        for (TopicView topic : Inventory.of(client).topics()) {
          lines.add(named(topic.name()).put("isInternal", topic.isInternal()));
        }
      }
      case "groups" -> {
        GroupCensus groups = GroupCensus.ofNames(Inventory.of(client, List.of()));
        for (GroupCensus.Row row : groups.rows()) {
          lines.add(named(row.group().id()).put("type", row.group().type()));
        }
        GroupPages.requireComplete(groups);
      }
      case "subjects" -> {
        for (JsonNode subject : registry.call("GET", "/subjects", null)) {
          lines.add(named(subject.asText()));
        }
      }
      default -> throw new IllegalArgumentException("of must be topics, groups or subjects");
    }
  }

  private static JsonLine named(String name) {
    return new JsonLine().put("name", name);
  }
}
