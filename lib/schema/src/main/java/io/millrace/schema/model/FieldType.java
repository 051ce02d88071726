package io.millrace.schema.model;

import java.util.List;

/// A type of any schema language, as a table can hold it: finite, and without unions. Every value
/// may be null.
///
/// @param fields those of a struct, the element of a list, or the key and the value of a map
public record FieldType(Kind kind, int precision, int scale, List<Field> fields) {
  /// A type that is nested deeper becomes [Kind#JSON].
  public static final int MAX_DEPTH = 20;

  public static final int MAX_PRECISION = 38;

  /// The kinds of types. Each comment names the class of its values.
  public enum Kind {
    BOOLEAN,
    INT,
    LONG,
    FLOAT,
    DOUBLE,
    /// A `BigDecimal` with the type's scale.
    DECIMAL,
    /// A `String`, or its UTF-8 as `byte[]`.
    STRING,
    /// A `String` of JSON.
    JSON,
    /// A `String` such as `09:30:00.5`.
    TIME,
    /// A `byte[]`.
    BINARY,
    /// An `Integer` of days since 1970.
    DATE,
    /// A `Long` of microseconds since 1970 in UTC.
    INSTANT,
    /// The same without a time zone.
    LOCAL_TIMESTAMP,
    /// An `Object[]` with a value for each field.
    STRUCT,
    /// A `List`.
    LIST,
    /// A `Map`.
    MAP
  }

  /// A field, with what identifies it across versions of its schema.
  ///
  /// @param aliases its earlier names
  /// @param tag the message and the number of a Protobuf field, as `shop.Order#3`; else empty
  public record Field(String name, List<String> aliases, String tag, FieldType type) {
    public Field(String name, FieldType type) {
      this(name, List.of(), "", type);
    }
  }

  public static FieldType of(Kind kind) {
    return new FieldType(kind, 0, 0, List.of());
  }

  public static FieldType decimal(int precision, int scale) {
    return new FieldType(Kind.DECIMAL, precision, scale, List.of());
  }

  public static FieldType struct(List<Field> fields) {
    return new FieldType(Kind.STRUCT, 0, 0, List.copyOf(fields));
  }

  public static FieldType list(FieldType element) {
    return new FieldType(Kind.LIST, 0, 0, List.of(new Field("element", element)));
  }

  public static FieldType map(FieldType key, FieldType value) {
    return new FieldType(Kind.MAP, 0, 0, List.of(new Field("key", key), new Field("value", value)));
  }
}
