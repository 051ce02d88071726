package io.millrace.schema.model;

import java.util.Arrays;
import java.util.Optional;

/// The schema languages, named as in the registry's API.
public enum SchemaType {
  AVRO,
  JSON,
  PROTOBUF;

  /// Returns the type with this name; empty if there is none.
  public static Optional<SchemaType> named(String name) {
    return Arrays.stream(values()).filter(type -> type.name().equals(name)).findFirst();
  }
}
