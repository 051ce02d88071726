package io.millrace.schema.model;

import java.io.IOException;

/// The type of a whole key or value. Its methods take and return the payload without the schema ID
/// and the [#selector].
public interface RecordType {
  /// The full name, which subject name strategies use. Empty for a JSON Schema without a title.
  String name();

  /// The bytes between the schema ID and the payload: the message indexes of Protobuf.
  default byte[] selector() {
    return new byte[0];
  }

  /// Checks the first `length` bytes. The exception names the field, but shows no data.
  void validate(byte[] payload, int length, RecordMemory memory) throws SchemaException;

  default void validate(byte[] payload, int length) throws SchemaException {
    RecordMemory.within(
        memory -> {
          validate(payload, length, memory);
          return true;
        });
  }

  /// Returns a reader of typed values. Building it takes time, so keep it.
  default FieldReader fields() throws SchemaException {
    throw new SchemaException.Unsupported("type '" + name() + "' has no typed fields");
  }

  /// Returns one line of JSON, without characters that a terminal would obey.
  String toJson(byte[] payload, RecordMemory memory) throws IOException;

  default String toJson(byte[] payload) throws IOException {
    return RecordMemory.within(memory -> toJson(payload, memory));
  }

  /// Throws [SchemaException] if the JSON does not match the type.
  byte[] fromJson(String json, RecordMemory memory) throws IOException;

  default byte[] fromJson(String json) throws IOException {
    return RecordMemory.within(memory -> fromJson(json, memory));
  }
}
