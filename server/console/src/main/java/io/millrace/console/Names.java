package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.schema.Registry;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.util.stream.Stream;

/// The names that the search box finds, and that lists show until they have their figures.
final class Names {
  private Names() {}

  /// Sends a line for each topic, group or subject, as the parameter `of` says. Each kind has its
  /// own request, so that a failure of one hides no other.
  static void write(Client client, Registry registry, Parameters given, Lines lines)
      throws IOException {
    Stream<JsonLine> names =
        switch (given.text("of", "topics")) {
          case "topics" ->
              client.admin().topics().list().stream()
                  .map(topic -> named(topic.name()).put("isInternal", topic.isInternal()));
          case "groups" ->
              client.admin().groups().list().stream()
                  .map(group -> named(group.id()).put("type", group.type()));
          case "subjects" ->
              registry
                  .call("GET", "/subjects", null)
                  .valueStream()
                  .map(subject -> named(subject.asText()));
          default -> throw new IllegalArgumentException("of must be topics, groups or subjects");
        };
    for (JsonLine name : names.toList()) {
      lines.add(name);
    }
  }

  private static JsonLine named(String name) {
    return new JsonLine().put("name", name);
  }
}
