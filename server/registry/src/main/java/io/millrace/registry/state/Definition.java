package io.millrace.registry.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.Reference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.UUID;

/// What makes a schema the one it is. Equal definitions share an ID within a context.
///
/// @param type the name of a `SchemaType`, or of a type that only another registry knows
/// @param metadata stored unread; missing if there is none
/// @param ruleSet likewise
public record Definition(
    String type, String text, List<Reference> references, JsonNode metadata, JsonNode ruleSet) {
  /// Reads the fields that records and requests have in common.
  public static Definition of(JsonNode json) {
    return new Definition(
        json.path("schemaType").asText("AVRO").isEmpty()
            ? "AVRO"
            : json.path("schemaType").asText("AVRO"),
        json.path("schema").asText(""),
        Reference.listOf(json.path("references")),
        optional(json.path("metadata")),
        optional(json.path("ruleSet")));
  }

  /// Clients send `null`, `{}` and `{"tags":{}}` for nothing.
  private static JsonNode optional(JsonNode json) {
    return json.valueStream()
            .allMatch(part -> part.isNull() || (part.isContainerNode() && part.isEmpty()))
        ? MissingNode.getInstance()
        : json;
  }

  /// Adds those fields to an object, and returns it. Avro is the type that needs no name.
  @CanIgnoreReturnValue
  public ObjectNode writeTo(ObjectNode json) {
    if (!type.equals("AVRO")) {
      json.put("schemaType", type);
    }
    if (!references.isEmpty()) {
      json.set("references", Reference.toJson(references));
    }
    if (!metadata.isMissingNode()) {
      json.set("metadata", metadata);
    }
    if (!ruleSet.isMissingNode()) {
      json.set("ruleSet", ruleSet);
    }
    return json.put("schema", text);
  }

  public Definition withText(String other) {
    return new Definition(type, other, references, metadata, ruleSet);
  }

  /// An MD5 of the definition. Without metadata and rules it equals that of Confluent's registry.
  public UUID guid() {
    MessageDigest hash;
    try {
      hash = MessageDigest.getInstance("MD5");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has MD5", e);
    }
    hash.update(text.getBytes(StandardCharsets.UTF_8));
    for (Reference reference : references) {
      hash.update((reference.name() + reference.subject()).getBytes(StandardCharsets.UTF_8));
      hash.update(ByteBuffer.allocate(Integer.BYTES).putInt(reference.version()).array());
    }
    for (JsonNode more : List.of(metadata, ruleSet)) {
      hash.update(Json.sorted(more, _ -> List.of()).toString().getBytes(StandardCharsets.UTF_8));
    }
    ByteBuffer bytes = ByteBuffer.wrap(hash.digest());
    return new UUID(bytes.getLong(), bytes.getLong());
  }
}
