package io.millrace.tables.column;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schema.model.FieldType.Kind;
import java.util.List;

/// A column of a table, or the whole row. Columns are only ever added, each with a new id, so a
/// file stays right whatever schemas follow.
///
/// @param children as the fields of a `FieldType`
public record Column(
    int id,
    String name,
    Kind kind,
    int precision,
    int scale,
    List<Column> children,
    Origin origin) {

  /// The fields of schemas that a column holds.
  ///
  /// @param names all their names, the latest last
  /// @param tags their Protobuf messages and numbers
  /// @param namedBy the ID of the schema that has given the latest name; 0 if it is unknown
  public record Origin(List<String> names, List<String> tags, int namedBy) {
    static final Origin NONE = new Origin(List.of(), List.of(), 0);
  }

  /// The highest id in this column.
  public int lastId() {
    return children.stream().mapToInt(Column::lastId).reduce(id, Math::max);
  }

  Column named(String other) {
    return new Column(id, other, kind, precision, scale, children, origin);
  }

  /// The form in which a table stores it.
  public JsonNode toJson() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("id", id).put("name", name).put("kind", kind.name());
    if (kind == Kind.DECIMAL) {
      json.put("precision", precision).put("scale", scale);
    }
    if (!origin.names.isEmpty()) {
      ArrayNode names = json.put("namedBy", origin.namedBy).putArray("names");
      origin.names.forEach(names::add);
    }
    origin.tags.forEach(tag -> json.withArrayProperty("tags").add(tag));
    children.forEach(child -> json.withArrayProperty("children").add(child.toJson()));
    return json;
  }

  public static Column fromJson(JsonNode json) {
    return new Column(
        json.path("id").asInt(),
        json.path("name").asText(),
        Kind.valueOf(json.path("kind").asText()),
        json.path("precision").asInt(),
        json.path("scale").asInt(),
        json.path("children").valueStream().map(Column::fromJson).toList(),
        new Origin(
            json.path("names").valueStream().map(JsonNode::asText).toList(),
            json.path("tags").valueStream().map(JsonNode::asText).toList(),
            json.path("namedBy").asInt()));
  }
}
