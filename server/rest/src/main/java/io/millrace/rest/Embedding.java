package io.millrace.rest;

import io.millrace.schema.model.SchemaType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// How Confluent's REST Proxy writes a key or value in JSON.
enum Embedding {
  BINARY,
  JSON,
  STRING,
  AVRO,
  JSONSCHEMA,
  PROTOBUF;

  /// Empty if it has no schema.
  Optional<SchemaType> schemaType() {
    return this == JSONSCHEMA
        ? Optional.of(SchemaType.JSON)
        : this == JSON ? Optional.empty() : SchemaType.named(name());
  }

  /// Returns the bytes of a key or value that has no schema.
  byte[] plain(byte[] json, String name) throws IOException {
    return switch (this) {
      case BINARY -> JsonInput.base64(JsonInput.unquoted(json, name), name);
      case STRING -> JsonInput.unquoted(json, name).getBytes(StandardCharsets.UTF_8);
      default -> json;
    };
  }
}
