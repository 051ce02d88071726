package io.millrace.cli.client;

import io.millrace.cli.schema.SchemaException;
import io.millrace.cli.schema.Schemas;
import java.io.IOException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Encodes the JSON that `produce` reads with the schema that `--schema` or a line names.
final class RecordEncoder {
  private final Function<String, Schemas> registry;
  private @Nullable Schemas schemas;

  /// The schema of all values; 0 for none.
  private int chosen;

  /// @param registry is told what needs it. It is not asked unless something does
  RecordEncoder(Function<String, Schemas> registry) {
    this.registry = registry;
  }

  /// Fetches the schema of `--schema`, so that a wrong one is told before any input is read.
  void choose(String schema, String topic) throws IOException {
    Schemas known = schemas("--schema");
    try {
      chosen = schema.equals("latest") ? known.latest(topic + "-value") : Integer.parseInt(schema);
      known.check(chosen);
    } catch (SchemaException e) {
      throw new IOException(
          "--schema " + schema + ": " + e.getMessage() + ". Register a schema, or name another ID",
          e);
    }
  }

  /// @param named the schema that the line names; 0 for none
  byte @Nullable [] key(byte @Nullable [] json, int named) throws IOException {
    return encode("key", json, named);
  }

  /// @param named the schema that the line names; 0 for none
  byte @Nullable [] value(byte @Nullable [] json, int named) throws IOException {
    return encode("value", json, chosen == 0 ? named : chosen);
  }

  private byte @Nullable [] encode(String part, byte @Nullable [] json, int id) throws IOException {
    if (json == null || id == 0) {
      return json;
    }
    try {
      return schemas("a line with " + part + "Schema").encode(id, json);
    } catch (SchemaException e) {
      throw new IOException("the " + part + " cannot be encoded: " + e.getMessage(), e);
    }
  }

  private Schemas schemas(String need) {
    if (schemas == null) {
      schemas = registry.apply(need);
    }
    return schemas;
  }
}
