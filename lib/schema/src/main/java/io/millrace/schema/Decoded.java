package io.millrace.schema;

import io.millrace.schema.model.Json;
import java.io.IOException;

/// A key or a value as JSON.
///
/// @param json one line, without characters that a terminal would obey
/// @param message the Protobuf message, unless it is the first of its schema; otherwise empty
public record Decoded(SchemaId schemaId, String message, String json) {
  /// The text that searches match: the JSON, but a plain string without its quotes.
  public String text() throws IOException {
    return json.startsWith("\"") ? Json.tree(json).asText() : json;
  }
}
