package io.millrace.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.SchemaException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Compares the keywords of two JSON Schemas that apply to objects.
final class ObjectRules {
  private final SchemaPair pair;
  private final Subschema reader;
  private final Subschema writer;
  private final boolean isLenient;

  /// @param isLenient whether data is assumed to have only the properties that its schema declares
  ObjectRules(SchemaPair pair, boolean isLenient) {
    this.pair = pair;
    this.reader = pair.reader();
    this.writer = pair.writer();
    this.isLenient = isLenient;
  }

  void compare() throws SchemaException {
    pair.requireBounds("minProperties", "maxProperties");
    required();
    Set<String> names = new LinkedHashSet<>(keys(writer, "properties"));
    names.addAll(keys(reader, "properties"));
    for (String name : names) {
      property(name);
    }
    Set<String> patterns = new LinkedHashSet<>(keys(writer, "patternProperties"));
    patterns.addAll(keys(reader, "patternProperties"));
    for (String pattern : patterns) {
      pair.compare(ofPattern(reader, pattern), ofPattern(writer, pattern), "./" + pattern + "/");
    }
    additional();
    if (reader.has("propertyNames")) {
      pair.compare(names(reader), names(writer), " (property names)");
    }
    dependencies();
  }

  private void additional() throws SchemaException {
    if (isLenient && others(writer).allowsEverything()) {
      return;
    }
    if (others(reader).allowsNothing() && !others(writer).allowsNothing()) {
      pair.add(
          "ADDITIONAL_PROPERTIES_REMOVED",
          "the writer allows additional properties, and the reader does not");
    } else {
      pair.compare(others(reader), others(writer), ".*");
    }
  }

  private static Subschema names(Subschema schema) {
    return schema.child("propertyNames").with(json -> json.put("type", "string"));
  }

  private void required() {
    Set<String> written = texts(writer.get("required"));
    for (String name : texts(reader.get("required"))) {
      if (!written.contains(name) && !reader.get("properties").path(name).has("default")) {
        pair.add(
            "." + name,
            "REQUIRED_ATTRIBUTE_ADDED",
            "the reader requires this property and has no default for it, and the writer may leave it out");
      }
    }
  }

  private void property(String name) throws SchemaException {
    String step = "." + name;
    Subschema read = ofProperty(reader, name);
    Subschema written = ofProperty(writer, name);
    if (!reader.get("properties").has(name) && read.allowsNothing() && !written.allowsNothing()) {
      pair.add(
          step,
          "PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL",
          "the reader lacks this property, and allows no additional ones");
    } else if (writer.get("properties").has(name) || !written.allowsEverything()) {
      pair.compare(read, written, step);
    } else if (!isLenient && !pair.nested().compare(read, written, step).isEmpty()) {
      pair.add(
          step,
          "PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL",
          "the writer allows additional properties, so its data may have this one with any value."
              + " Use \"additionalProperties\": false from the first version, or set compatibilityPolicy to LENIENT");
    }
  }

  /// The schema that applies to a property, whether it is declared or not.
  private static Subschema ofProperty(Subschema schema, String name) {
    if (schema.get("properties").has(name)) {
      return schema.child(schema.get("properties").get(name));
    }
    for (String pattern : keys(schema, "patternProperties")) {
      if (matches(pattern, name)) {
        return ofPattern(schema, pattern);
      }
    }
    return others(schema);
  }

  /// A pattern that cannot be run is assumed to match.
  private static boolean matches(String pattern, String name) {
    try {
      return Patterns.compile(pattern).test(name);
    } catch (Patterns.Invalid | Patterns.TooSlow e) {
      return true;
    }
  }

  private static Subschema ofPattern(Subschema schema, String pattern) {
    JsonNode own = schema.get("patternProperties").get(pattern);
    return own == null ? others(schema) : schema.child(own);
  }

  private static Subschema others(Subschema schema) {
    return schema.child(
        schema.has("additionalProperties") ? "additionalProperties" : "unevaluatedProperties");
  }

  private void dependencies() throws SchemaException {
    for (String keyword : List.of("dependencies", "dependentRequired", "dependentSchemas")) {
      for (String name : keys(reader, keyword)) {
        JsonNode read = reader.get(keyword).get(name);
        JsonNode written =
            writer.get(keyword).has(name)
                ? writer.get(keyword).get(name)
                : writer.get("dependencies").path(name);
        if (!read.isArray()) {
          pair.compare(reader.child(read), writer.child(written), " (with " + name + ")");
        } else if (!texts(written).containsAll(texts(read))) {
          pair.add(
              "." + name,
              "DEPENDENCY_ARRAY_EXTENDED",
              "the reader requires %s with this property, and the writer does not"
                  .formatted(Json.excerpt(read.toString())));
        }
      }
    }
  }

  private static List<String> keys(Subschema schema, String keyword) {
    return schema.get(keyword).properties().stream().map(Map.Entry::getKey).toList();
  }

  private static Set<String> texts(JsonNode array) {
    Set<String> texts = new LinkedHashSet<>();
    array.forEach(each -> texts.add(each.asText()));
    return texts;
  }
}
