package io.millrace.cli.schema;

import java.io.IOException;

/// A key or a value as JSON.
///
/// @param json one line, without characters that a terminal would obey
public record Decoded(SchemaId schemaId, String json) {
  /// What a search looks at: the JSON, but a string by itself without its quotes.
  public String text() throws IOException {
    return json.startsWith("\"") ? Json.tree(json).asText() : json;
  }
}
