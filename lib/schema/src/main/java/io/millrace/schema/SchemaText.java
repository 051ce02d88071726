package io.millrace.schema;

import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaType;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The text of a schema as people read and write it.
public final class SchemaText {
  private static final List<String> ONLY_AVRO =
      List.of("record", "enum", "fixed", "map", "int", "long", "float", "double", "bytes");

  private SchemaText() {}

  /// Spreads JSON over lines. A registry stores it in one.
  public static String indented(String type, String text) {
    try {
      DefaultPrettyPrinter printer =
          new DefaultPrettyPrinter(
                  Separators.createDefaultInstance()
                      .withObjectFieldValueSpacing(Separators.Spacing.AFTER))
              .withArrayIndenter(new DefaultIndenter("  ", "\n"));
      return type.equals("PROTOBUF")
          ? text
          : new ObjectMapper().writer(printer).writeValueAsString(Json.parse(text));
    } catch (IOException e) {
      return text;
    }
  }

  /// Returns the type of a schema; empty if it could be Avro or a JSON Schema.
  public static Optional<SchemaType> guessType(String text) {
    if (!text.stripLeading().matches("(?s)[{\\[\"].*")) {
      return Optional.of(SchemaType.PROTOBUF);
    }
    try {
      JsonNode json = Json.parse(text);
      String type = json.path("type").asText();
      if (!json.isObject() || ONLY_AVRO.contains(type)) {
        return Optional.of(SchemaType.AVRO);
      }
      boolean isJson =
          List.of("object", "integer", "number").contains(type)
              || Stream.of("$schema", "$ref", "properties", "oneOf", "anyOf", "allOf")
                  .anyMatch(json::has);
      return isJson ? Optional.of(SchemaType.JSON) : Optional.empty();
    } catch (SchemaException e) {
      return Optional.of(SchemaType.AVRO); // which allows comments, and explains what is wrong
    }
  }
}
