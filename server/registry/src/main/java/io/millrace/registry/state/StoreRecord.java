package io.millrace.registry.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.SchemaException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A record of the registry's topic, in the format of Confluent's `_schemas`. Compaction compares
/// the bytes of keys, so their fields keep this order.
///
/// @param value null for a tombstone
public record StoreRecord(String key, @Nullable String value) {
  /// The subject of the record that keeps a context's highest ID. Other registries skip it, as its
  /// type is `NOOP`.
  private static final String HIGHEST_ID = "__highest_id";

  /// Likewise for the [IdFloor].
  private static final String ID_FLOOR = "__id_floor";

  public static StoreRecord of(Version version) {
    ObjectNode value = version.toJson();
    if (version.timeMs() > 0) {
      value.put("ts", version.timeMs());
    }
    return new StoreRecord(
        key(version.key()), value.put("deleted", version.isDeleted()).toString());
  }

  public static StoreRecord removal(Version.Key version) {
    return new StoreRecord(key(version), null);
  }

  /// Soft-deletes all versions up to this one.
  public static StoreRecord subjectDeletion(Version.Key last) {
    return new StoreRecord(
        key("DELETE_SUBJECT", last.subject()),
        about(last.subject()).put("version", last.number()).toString());
  }

  public static StoreRecord config(Subject subject, @Nullable ObjectNode config) {
    return new StoreRecord(
        key("CONFIG", subject), config == null ? null : about(subject).setAll(config).toString());
  }

  public static StoreRecord mode(Subject subject, @Nullable String mode) {
    return new StoreRecord(
        key("MODE", subject), mode == null ? null : about(subject).put("mode", mode).toString());
  }

  public static StoreRecord context(String context) {
    ObjectNode value = object().put("tenant", "default").put("context", context);
    ObjectNode key = object().put("keytype", "CONTEXT").setAll(value);
    return new StoreRecord(key.put("magic", 0).toString(), value.toString());
  }

  public static StoreRecord highestId(String context, int id) {
    return new StoreRecord(
        key("NOOP", new Subject(context, HIGHEST_ID)), object().put("id", id).toString());
  }

  public static StoreRecord floor(IdFloor floor) {
    return new StoreRecord(
        key("NOOP", new Subject(Subject.DEFAULT_CONTEXT, ID_FLOOR)),
        object()
            .put("id", floor.id())
            .put("restore", floor.restore())
            .put("lostBelow", floor.lostBelow())
            .toString());
  }

  private static String key(Version.Key version) {
    return object()
        .put("keytype", "SCHEMA")
        .put("subject", version.subject().toString())
        .put("version", version.number())
        .put("magic", 1)
        .toString();
  }

  private static String key(String type, Subject subject) {
    ObjectNode key = object().put("keytype", type).setAll(about(subject));
    return key.put("magic", 0).toString();
  }

  private static ObjectNode about(Subject subject) {
    return object().put("subject", subject.equals(Subject.TOP) ? null : subject.toString());
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /// Returns the state after this record. Unknown types and fields have no effect.
  ///
  /// @throws SchemaException if the record is malformed
  public RegistryState applyTo(RegistryState state) throws SchemaException {
    JsonNode name = Json.parse(key);
    String type = name.path("keytype").asText();
    Subject subject = Subject.parse(name.path("subject").asText(""));
    JsonNode json = value == null || value.isEmpty() ? null : Json.parse(value);
    return switch (type) {
      case "SCHEMA" ->
          applySchema(state, new Version.Key(subject, name.path("version").asInt()), json);
      case "CONFIG" ->
          state.withConfig(
              subject, json instanceof ObjectNode config ? config.without("subject") : null);
      case "MODE" ->
          state.withMode(subject, json == null ? null : json.path("mode").asText("READWRITE"));
      case "DELETE_SUBJECT" ->
          json == null ? state : softDelete(state, subject, json.path("version").asInt());
      case "CLEAR_SUBJECT" -> json == null ? state : clear(state, subject);
      case "CONTEXT" ->
          json == null
              ? state
              : state.withId(name.path("context").asText(Subject.DEFAULT_CONTEXT), 0, false);
      case "NOOP" -> json == null ? state : applyOwn(state, subject, json);
      default -> state;
    };
  }

  private static RegistryState applyOwn(RegistryState state, Subject subject, JsonNode json) {
    return switch (subject.name()) {
      case HIGHEST_ID -> state.withId(subject.context(), json.path("id").asInt(), true);
      case ID_FLOOR ->
          state.withFloor(
              new IdFloor(
                  json.path("restore").asLong(),
                  json.path("id").asInt(),
                  json.path("lostBelow").asLong()));
      default -> state;
    };
  }

  private static RegistryState applySchema(
      RegistryState state, Version.Key key, @Nullable JsonNode json) throws SchemaException {
    if (json == null) {
      return state.with(state.catalog().without(key));
    }
    int id = json.path("id").asInt(-1);
    if (id < 0
        || key.number() < 0
        || key.subject().isContext()
        || !json.path("schema").isTextual()) {
      throw new SchemaException("it lacks the subject, the version, the ID or the schema");
    }
    Definition read = Definition.of(json);
    // Many subjects may have the same text, which is kept once.
    Definition definition =
        state
            .catalog()
            .withDefinition(key.subject().context(), read)
            .map(Version::definition)
            .orElse(read);
    String stored = json.path("guid").asText();
    UUID guid =
        stored.matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}")
            ? UUID.fromString(stored)
            : definition.guid();
    Version version =
        new Version(
            key, id, guid, definition, json.path("ts").asLong(), json.path("deleted").asBoolean());
    return state.with(state.catalog().with(version)).withId(key.subject().context(), id, false);
  }

  private static RegistryState softDelete(RegistryState state, Subject subject, int last) {
    Catalog catalog = state.catalog();
    for (Version version : state.catalog().of(subject, false)) {
      catalog = version.number() <= last ? catalog.with(version.softDeleted()) : catalog;
    }
    return state.with(catalog);
  }

  /// Removes the soft-deleted versions of a subject or a context.
  private static RegistryState clear(RegistryState state, Subject scope) {
    Catalog catalog = state.catalog();
    for (Version version :
        scope.isContext() ? catalog.startingWith(scope).toList() : catalog.of(scope, true)) {
      catalog = version.isDeleted() ? catalog.without(version.key()) : catalog;
    }
    return state.with(catalog);
  }
}
