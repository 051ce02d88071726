package io.millrace.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schema.model.FieldReader;
import io.millrace.schema.model.FieldType;
import io.millrace.schema.model.FieldType.Field;
import io.millrace.schema.model.FieldType.Kind;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.RecordMemory;
import io.millrace.schema.model.SchemaException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Builds the [FieldReader] of a JSON Schema. It checks only the types of values, and keeps as JSON
/// text whatever has no single type.
final class JsonFields {
  /// The field for the properties that an open object does not declare.
  private static final String OTHERS = "_other";

  private static final Part TEXT =
      new Part(FieldType.of(Kind.JSON), (value, memory) -> value.toString());

  private final FieldReader.Count count = new FieldReader.Count();

  /// The schemas that enclose the type that is being built.
  private final Set<JsonNode> enclosing = Collections.newSetFromMap(new IdentityHashMap<>());

  private interface Step {
    Object convert(JsonNode value, RecordMemory memory) throws SchemaException;
  }

  private record Part(FieldType type, Step step) {
    @Nullable Object read(JsonNode value, RecordMemory memory) throws SchemaException {
      return value.isNull() || value.isMissingNode() ? null : step.convert(value, memory);
    }
  }

  private JsonFields() {}

  static FieldReader of(Subschema schema) throws SchemaException {
    Part root = new JsonFields().part(schema, "the value", 0);
    return new FieldReader(
        root.type,
        (payload, memory) -> {
          memory.take(4L * payload.length);
          return root.read(Json.tree(Json.utf8(ByteBuffer.wrap(payload)), memory), memory);
        });
  }

  private Part part(Subschema schema, String name, int depth) throws SchemaException {
    if (depth >= FieldType.MAX_DEPTH
        || !schema.json().isObject()
        || !enclosing.add(schema.json())) {
      return TEXT;
    }
    try {
      Set<String> types = types(schema);
      if (types.isEmpty() || (schema.isReference() && !schema.mergesReferences())) {
        List<Subschema> others = alternatives(schema);
        return others.size() == 1 ? part(others.get(0), name, depth + 1) : TEXT;
      }
      return switch (String.join(",", types)) {
        case "boolean" -> scalar(Kind.BOOLEAN, name, JsonNode::isBoolean, JsonNode::booleanValue);
        case "string" -> scalar(Kind.STRING, name, JsonNode::isTextual, JsonNode::textValue);
        case "integer" -> scalar(Kind.LONG, name, JsonFields::isLong, JsonNode::longValue);
        case "number", "integer,number" ->
            scalar(Kind.DOUBLE, name, JsonNode::isNumber, JsonNode::doubleValue);
        case "array" ->
            schema.get("items").isObject() && !schema.has("prefixItems")
                ? list(schema, name, depth)
                : TEXT;
        case "object" -> object(schema, name, depth);
        default -> TEXT;
      };
    } finally {
      enclosing.remove(schema.json());
    }
  }

  /// The types that a schema names or implies, without null.
  private static Set<String> types(Subschema schema) {
    Set<String> types = new TreeSet<>();
    JsonNode named = schema.get("type");
    if (named.isTextual()) {
      types.add(named.asText());
    } else if (named.isArray()) {
      named.forEach(each -> types.add(each.asText()));
    } else if (schema.has("properties")) {
      types.add("object");
    } else {
      schema.get("enum").forEach(each -> types.add(each.isTextual() ? "string" : "other"));
    }
    types.remove("null");
    return types;
  }

  /// The schemas to which one without a type leaves its values, without that for null.
  private static List<Subschema> alternatives(Subschema schema) throws SchemaException {
    if (schema.isReference()) {
      return List.of(schema.target("$ref"));
    }
    List<Subschema> all = new ArrayList<>();
    List.of("oneOf", "anyOf", "allOf").forEach(keyword -> all.addAll(schema.children(keyword)));
    all.removeIf(each -> each.get("type").asText().equals("null"));
    return all;
  }

  private static boolean isLong(JsonNode value) {
    // The size comes first, because an exact conversion of 1e999999999 would take long.
    return value.isNumber()
        && value.canConvertToLong()
        && (value.isIntegralNumber() || value.decimalValue().stripTrailingZeros().scale() <= 0);
  }

  private static Part scalar(
      Kind kind, String name, Predicate<JsonNode> fits, Function<JsonNode, Object> convert) {
    return new Part(
        FieldType.of(kind),
        (value, memory) -> {
          require(fits.test(value), name);
          return convert.apply(value);
        });
  }

  private static void require(boolean fits, String name) throws SchemaException {
    if (!fits) {
      throw new SchemaException(
          Json.excerpt(name) + " does not have the type of its schema, or is out of range");
    }
  }

  private Part list(Subschema schema, String name, int depth) throws SchemaException {
    Part element = part(schema.child("items"), "an item of " + name, depth + 1);
    return new Part(
        FieldType.list(element.type),
        (value, memory) -> {
          require(value.isArray(), name);
          List<@Nullable Object> values = new ArrayList<>();
          for (JsonNode each : value) {
            values.add(element.read(each, memory));
          }
          return values;
        });
  }

  private Part object(Subschema schema, String name, int depth) throws SchemaException {
    if (schema.get("properties").isEmpty()) {
      return TEXT;
    }
    Map<String, Part> parts = new LinkedHashMap<>();
    List<Field> fields = new ArrayList<>();
    for (Map.Entry<String, JsonNode> each : schema.get("properties").properties()) {
      count.add();
      Part part = part(schema.child(each.getValue()), "field " + each.getKey(), depth + 1);
      parts.put(each.getKey(), part);
      fields.add(new Field(each.getKey(), part.type));
    }
    boolean isOpen =
        !schema.get("additionalProperties").equals(BooleanNode.FALSE)
            || schema.has("patternProperties");
    if (isOpen) {
      // The tag tells it from a property with this name.
      fields.add(new Field(OTHERS, List.of(), "#others", TEXT.type));
    }
    return new Part(
        FieldType.struct(fields),
        (value, memory) -> {
          require(value.isObject(), name);
          memory.take((long) FieldReader.VALUE_BYTES * fields.size());
          @Nullable Object[] values = new Object[fields.size()];
          int index = 0;
          for (Map.Entry<String, Part> each : parts.entrySet()) {
            values[index++] = each.getValue().read(value.path(each.getKey()), memory);
          }
          ObjectNode others = JsonNodeFactory.instance.objectNode();
          for (Map.Entry<String, JsonNode> each : value.properties()) {
            if (!parts.containsKey(each.getKey())) {
              others.set(each.getKey(), each.getValue());
            }
          }
          if (!others.isEmpty()) {
            if (!isOpen) {
              throw new SchemaException(
                  Json.excerpt(name) + " has a property that its schema does not allow");
            }
            values[index] = others.toString();
          }
          return values;
        });
  }
}
