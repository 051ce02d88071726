package io.millrace.generator;

/// The type of a field.
sealed interface FieldType {
  /// The Java type of a value that is not null.
  String javaType();

  /// The Java type as a type argument.
  default String boxedType() {
    return javaType();
  }

  /// Whether a field of this type can be null in some version.
  boolean canBeNull();

  static FieldType parse(String text) {
    if (text.startsWith("...")) {
      return new Data(text.substring(3), true);
    }
    if (text.startsWith("=")) {
      return new Data(text.substring(1), false);
    }
    if (text.startsWith("[]")) {
      return new Array(parse(text.substring(2)));
    }
    for (Scalar scalar : Scalar.values()) {
      if (scalar.schemaName.equals(text)) {
        return scalar;
      }
    }
    if (text.isEmpty() || !Character.isUpperCase(text.charAt(0))) {
      throw new InvalidSchemaException("unknown type '" + text + "'");
    }
    return new Struct(text);
  }

  /// A type that is neither an array nor a struct.
  enum Scalar implements FieldType {
    BOOL("bool", "Bool", "boolean", "Boolean", 1),
    INT8("int8", "Int8", "byte", "Byte", 1),
    INT16("int16", "Int16", "short", "Short", 2),
    UINT16("uint16", "Uint16", "int", "Integer", 2),
    INT32("int32", "Int32", "int", "Integer", 4),
    UINT32("uint32", "Uint32", "long", "Long", 4),
    INT64("int64", "Int64", "long", "Long", 8),
    FLOAT64("float64", "Float64", "double", "Double", 8),
    UUID("uuid", "Uuid", "Uuid", "Uuid", 16),
    STRING("string", "String", "String", "String", 1),
    /// UTF-8 up to the end of its tagged field.
    TEXT("text", "Text", "String", "String", 0),
    BYTES("bytes", "Bytes", "ByteBuffer", "ByteBuffer", 1),
    RECORDS("records", "Records", "RecordData", "RecordData", 1);

    final String schemaName;

    /// The name of the type in the methods of `MessageReader` and `MessageWriter`.
    final String methodName;

    /// The minimum size of a value in bytes, in any version.
    final int minimumSize;

    private final String javaType;
    private final String boxedType;

    Scalar(
        String schemaName, String methodName, String javaType, String boxedType, int minimumSize) {
      this.schemaName = schemaName;
      this.methodName = methodName;
      this.javaType = javaType;
      this.boxedType = boxedType;
      this.minimumSize = minimumSize;
    }

    /// Whether the length comes before the value.
    boolean hasLength() {
      return this == STRING || this == BYTES || this == RECORDS;
    }

    @Override
    public String javaType() {
      return javaType;
    }

    @Override
    public String boxedType() {
      return boxedType;
    }

    @Override
    public boolean canBeNull() {
      return hasLength();
    }
  }

  /// A struct of the same message.
  record Struct(String name) implements FieldType {
    @Override
    public String javaType() {
      return name;
    }

    @Override
    public boolean canBeNull() {
      return true;
    }
  }

  /// A data message of the protocol module, which messages of every module can share.
  ///
  /// @param isList whether any number of them follow each other, up to the end of a tagged field
  record Data(String name, boolean isList) implements FieldType {
    String className() {
      return "io.millrace.protocol.message." + name;
    }

    @Override
    public String javaType() {
      return isList ? "List<" + className() + ">" : className();
    }

    @Override
    public boolean canBeNull() {
      return !isList;
    }
  }

  record Array(FieldType element) implements FieldType {
    @Override
    public String javaType() {
      return "List<" + element.boxedType() + ">";
    }

    @Override
    public boolean canBeNull() {
      return true;
    }
  }
}
