package io.millrace.schema.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.ArrayList;
import java.util.List;

/// Names a registered schema that another schema refers to.
///
/// @param name a type name (Avro), an import path (Protobuf) or a `$ref` (JSON Schema)
public record Reference(String name, String subject, int version) {
  /// Reads the `references` of a schema in the registry's API.
  public static List<Reference> listOf(JsonNode references) {
    List<Reference> all = new ArrayList<>();
    for (JsonNode each : references) {
      all.add(
          new Reference(
              each.path("name").asText(),
              each.path("subject").asText(),
              each.path("version").asInt()));
    }
    return List.copyOf(all);
  }

  public static ArrayNode toJson(List<Reference> references) {
    ArrayNode all = JsonNodeFactory.instance.arrayNode();
    for (Reference each : references) {
      all.addObject()
          .put("name", each.name)
          .put("subject", each.subject)
          .put("version", each.version);
    }
    return all;
  }
}
