package io.millrace.schema.model;

import java.nio.ByteBuffer;
import java.util.List;

/// A schema of any type. Safe for use by several threads.
public interface ParsedSchema {
  /// The text in which a registry stores the schema. It does not depend on white space.
  String canonical();

  /// A canonical text that does not depend on the order of properties, fields and imports either.
  String normalized();

  /// Returns why this schema cannot read data that was written with `writer`; empty if it can.
  ///
  /// @param writer of the same type
  /// @param isLenient whether JSON data is assumed to have only the declared properties
  /// @throws SchemaException if the schemas are too large to compare
  List<Incompatibility> problemsReading(ParsedSchema writer, boolean isLenient)
      throws SchemaException;

  /// Returns the type of a key or value. Only Protobuf schemas have several, and only for them does
  /// this consume bytes: the message indexes.
  ///
  /// @param afterId the bytes that follow the schema ID
  RecordType select(ByteBuffer afterId) throws SchemaException;

  /// Returns the type with this full name, or the schema's first type if the name is empty.
  default RecordType select(String name) throws SchemaException {
    RecordType only = select(ByteBuffer.allocate(0));
    if (!name.isEmpty() && !name.equals(only.name())) {
      throw new SchemaException(
          "the schema has no type '%s', only '%s'"
              .formatted(Json.excerpt(name), Json.excerpt(only.name())));
    }
    return only;
  }
}
