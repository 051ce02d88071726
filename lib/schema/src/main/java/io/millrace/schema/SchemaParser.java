package io.millrace.schema;

import io.millrace.schema.avro.AvroSchema;
import io.millrace.schema.json.JsonSchema;
import io.millrace.schema.model.ParsedSchema;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaSource;
import io.millrace.schema.protobuf.ProtobufSchema;

/// Parses schemas of all types.
public final class SchemaParser {
  private SchemaParser() {}

  /// Parses a schema that is about to be registered, with all checks.
  public static ParsedSchema parseNew(SchemaSource source) throws SchemaException {
    return parse(source, true);
  }

  /// Parses a schema that a registry has accepted. Records were written with it, so it is refused
  /// only if it cannot be used at all.
  public static ParsedSchema parseStored(SchemaSource source) throws SchemaException {
    return parse(source, false);
  }

  private static ParsedSchema parse(SchemaSource source, boolean isNew) throws SchemaException {
    if (source.text().isBlank()) {
      throw new SchemaException("it is empty");
    }
    return switch (source.type()) {
      case AVRO -> AvroSchema.parse(source, isNew);
      case JSON -> JsonSchema.parse(source, isNew);
      case PROTOBUF -> ProtobufSchema.parse(source);
    };
  }
}
