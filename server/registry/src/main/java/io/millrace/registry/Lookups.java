package io.millrace.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.registry.state.Catalog;
import io.millrace.registry.state.Subject;
import io.millrace.registry.state.Version;
import io.millrace.schema.model.Json;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/// The calls that name a schema by its ID or its GUID. They also find soft-deleted schemas, because
/// records outlive them.
public final class Lookups {
  private Lookups() {}

  /// Returns the versions with an ID. The subject says which context is meant: the one that it
  /// names, or else one in which a subject of its name has this ID.
  public static List<Version> withId(Catalog catalog, int id, Subject subject) {
    List<Version> own = catalog.withId(subject.context(), id);
    if (subject.isContext()
        || !subject.context().equals(Subject.DEFAULT_CONTEXT)
        || own.stream().anyMatch(each -> each.subject().equals(subject))) {
      return own;
    }
    return catalog.withId(id).stream()
        .filter(each -> each.subject().name().equals(subject.name()))
        .findFirst()
        .map(found -> catalog.withId(found.subject().context(), id))
        .orElse(own);
  }

  /// The versions with the ID or GUID of the path that the caller may read; never empty.
  private static List<Version> readable(Call call) {
    String id = call.variable("id");
    String guid = call.variable("guid");
    Subject subject =
        call.followAlias(Subject.parse(call.target().text("subject", ""), call.context()));
    List<Version> found = List.of();
    try {
      found =
          id.isEmpty()
              ? call.catalog().withGuid(UUID.fromString(guid))
              : withId(call.catalog(), Integer.parseInt(id), subject);
    } catch (IllegalArgumentException e) {
      // No schema has a malformed ID.
    }
    if (found.isEmpty()) {
      throw RegistryError.NO_SCHEMA.because("Schema " + Json.excerpt(id + guid) + " not found");
    }
    List<Version> readable = found.stream().filter(call::mayRead).toList();
    if (readable.isEmpty()) {
      throw RegistryError.FORBIDDEN.because(
          "Schema " + id + guid + " belongs to no subject whose topic you may DESCRIBE.");
    }
    return readable;
  }

  static Outcome schema(Call call) {
    List<Version> versions = readable(call);
    String wanted = Subject.parse(call.target().text("subject", "")).name();
    Version version =
        versions.stream()
            .filter(each -> each.subject().name().equals(wanted))
            .findFirst()
            .orElse(versions.getFirst());
    ObjectNode json = call.show(version).without("deleted");
    if (call.target().flag("fetchMaxId")) {
      json.put("maxId", call.state().ids(version.subject().context()).highest());
    }
    return Outcome.of(json);
  }

  static Outcome text(Call call) {
    return new Outcome(call.show(readable(call).getFirst()).get("schema").asText(), List.of());
  }

  private static Stream<Version> listed(Call call) {
    return readable(call).stream()
        .filter(each -> call.target().flag("deleted") || !each.isDeleted());
  }

  static Outcome subjects(Call call) {
    return Outcome.of(
        call.page(
            listed(call).map(each -> each.subject().toString()).distinct(), TextNode::valueOf));
  }

  static Outcome versions(Call call) {
    return Outcome.of(call.page(listed(call), each -> each.toJson().retain("subject", "version")));
  }

  static Outcome ids(Call call) {
    Stream<JsonNode> ids =
        readable(call).stream()
            .map(
                each ->
                    JsonNodeFactory.instance
                        .objectNode()
                        .put("context", each.subject().context())
                        .put("id", each.id()));
    return Outcome.of(call.page(ids.distinct(), Function.identity()));
  }
}
