package io.millrace.generator;

import java.util.List;
import java.util.OptionalInt;

/// A schema file.
///
/// @param apiKey the key of the API or of the kind of record; most other messages have none
/// @param listeners where requests are served: `broker`, `controller`
/// @param latestVersionUnstable whether the highest version may still change
/// @param structs the structs of the message, in the order of the schema
record MessageSchema(
    Type type,
    OptionalInt apiKey,
    List<String> listeners,
    boolean latestVersionUnstable,
    StructSchema body,
    List<StructSchema> structs) {

  /// The purpose of a message. A type with an interface stands for the record types of one log,
  /// which that sealed interface reads by key.
  enum Type {
    REQUEST("request", ""),
    RESPONSE("response", ""),
    HEADER("header", ""),
    DATA("data", ""),
    METADATA("metadata", "MetadataRecord"),
    COORDINATOR_KEY("coordinator-key", "CoordinatorKey"),
    COORDINATOR_VALUE("coordinator-value", "CoordinatorValue");

    final String schemaName;
    final String interfaceName;

    Type(String schemaName, String interfaceName) {
      this.schemaName = schemaName;
      this.interfaceName = interfaceName;
    }

    boolean hasInterface() {
      return !interfaceName.isEmpty();
    }

    static Type parse(String text) {
      for (Type type : values()) {
        if (type.schemaName.equals(text)) {
          return type;
        }
      }
      throw new InvalidSchemaException("unknown type of message '" + text + "'");
    }
  }

  String name() {
    return body.name();
  }

  StructSchema struct(String name) {
    return structs.stream()
        .filter(struct -> struct.name().equals(name))
        .findFirst()
        .orElseThrow(
            () -> new InvalidSchemaException(name() + " uses the struct " + name + ": unknown"));
  }

  /// Whether a value of this type contains record batches, directly or in a field.
  boolean carriesRecords(FieldType type) {
    return switch (type) {
      case FieldType.Scalar scalar -> scalar == FieldType.Scalar.RECORDS;
      case FieldType.Array(FieldType element) -> carriesRecords(element);
      case FieldType.Struct(String name) -> carriesRecords(struct(name));
      case FieldType.Data data -> false;
    };
  }

  boolean carriesRecords(StructSchema struct) {
    return struct.fields().stream().anyMatch(field -> carriesRecords(field.type()));
  }

  /// The minimum size of a value of this type in bytes, in any version.
  int minimumSize(FieldType type) {
    return switch (type) {
      case FieldType.Scalar scalar -> scalar.minimumSize;
      case FieldType.Array array -> 1;
      case FieldType.Data data -> 0;
      case FieldType.Struct(String name) -> {
        StructSchema struct = struct(name);
        int size = 0;
        for (Field field : struct.fields()) {
          if (field.versions().untagged().equals(struct.versions())) {
            size += field.isNullable() ? 1 : minimumSize(field.type());
          }
        }
        yield Math.max(size, 1);
      }
    };
  }
}
