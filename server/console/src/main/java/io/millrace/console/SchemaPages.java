package io.millrace.console;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.millrace.http.HttpReply;
import io.millrace.schema.Registry;
import io.millrace.schema.SchemaText;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.Reference;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;

/// Subjects and their versions.
final class SchemaPages {
  /// A subject's page has its newest versions, up to this many.
  private static final int MAX_VERSIONS = 100;

  private SchemaPages() {}

  static void list(Registry registry, Lines lines) throws IOException {
    list(registry, "", _ -> true, lines);
  }

  /// @param query further parameters for the registry
  static void list(Registry registry, String query, Predicate<String> subjects, Lines lines)
      throws IOException {
    registry.forEachSchema(
        "latestOnly=true" + query,
        each -> {
          if (subjects.test(each.path("subject").asText())) {
            lines.add(
                new JsonLine()
                    .put("subject", each.path("subject").asText())
                    .put("version", each.path("version").asInt())
                    .put("id", each.path("id").asInt())
                    .put("type", each.path("schemaType").asText("AVRO")));
          }
        });
  }

  /// Sends the subjects and versions that have a schema.
  ///
  /// @param id a number or a GUID, as records name it
  static void uses(Registry registry, String id, Lines lines) throws IOException {
    String number =
        id.matches("\\d+")
            ? id
            : registry
                .call("GET", "/schemas/guids/" + Registry.encoded(id) + "/ids", null)
                .path(0)
                .path("id")
                .asText("0");
    for (JsonNode use :
        registry.call("GET", "/schemas/ids/" + number + "/versions?deleted=true", null)) {
      lines.add(
          new JsonLine()
              .put("subject", use.path("subject").asText())
              .put("version", use.path("version").asInt()));
    }
  }

  /// Sends the level and then the versions, newest first. Sends nothing if there is no such
  /// subject.
  static void versions(Registry registry, String subject, Lines lines) throws IOException {
    List<JsonNode> numbers;
    try {
      numbers =
          registry
              .call("GET", Registry.path(subject) + "/versions?deleted=true", null)
              .valueStream()
              .toList();
    } catch (Registry.Refused e) {
      if (e.status() != HttpReply.NOT_FOUND) {
        throw e;
      }
      return;
    }
    JsonNode config =
        registry.call(
            "GET", "/config/" + Registry.encoded(subject) + "?defaultToGlobal=true", null);
    lines.add(
        new JsonLine()
            .put("level", config.path("compatibilityLevel").asText())
            .put("count", numbers.size()));
    for (JsonNode number : numbers.reversed().stream().limit(MAX_VERSIONS).toList()) {
      JsonNode version =
          registry.call(
              "GET",
              Registry.path(subject) + "/versions/" + number.asInt() + "?deleted=true",
              null);
      String type = version.path("schemaType").asText("AVRO");
      lines.add(
          new JsonLine()
              .put("version", number.asInt())
              .put("id", version.path("id").asInt())
              .put("type", type)
              .put("isDeleted", version.path("deleted").asBoolean())
              .raw(
                  "references",
                  Reference.toJson(Reference.listOf(version.path("references"))).toString())
              .put("text", SchemaText.indented(type, version.path("schema").asText())));
    }
  }

  static void check(Registry registry, Parameters given, String body, Lines lines)
      throws IOException {
    JsonNode verdict =
        registry.call(
            "POST",
            "/compatibility" + Registry.path(given.text("subject")) + "/versions?verbose=true",
            Json.parse(body));
    List<String> problems =
        verdict.path("messages").valueStream().map(each -> JsonLine.quoted(each.asText())).toList();
    lines.add(
        new JsonLine()
            .put("isCompatible", verdict.path("is_compatible").asBoolean())
            .put("problems", problems));
  }

  static void add(Registry registry, Parameters given, String body, Lines lines)
      throws IOException {
    lines.add(
        new JsonLine()
            .put(
                "id",
                registry
                    .call(
                        "POST",
                        Registry.path(given.text("subject")) + "/versions",
                        Json.parse(body))
                    .path("id")
                    .asInt()));
  }

  static void setLevel(Registry registry, Parameters given) throws IOException {
    registry.call(
        "PUT",
        "/config/" + Registry.encoded(given.text("subject")),
        JsonNodeFactory.instance.objectNode().put("compatibility", given.text("level")));
  }
}
