package io.millrace.schema.avro;

import java.util.List;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/// The conventions that the classes of this package share.
final class AvroTypes {
  /// A decimal with more digits is shown as bytes: the time to print one grows faster than its
  /// length.
  static final int MAX_DIGITS = 400;

  private AvroTypes() {}

  /// The types of the fields, branches, items or values of a type.
  static List<Schema> parts(Schema type) {
    return switch (type.getType()) {
      case RECORD -> type.getFields().stream().map(Schema.Field::schema).toList();
      case UNION -> type.getTypes();
      case ARRAY -> List.of(type.getElementType());
      case MAP -> List.of(type.getValueType());
      default -> List.of();
    };
  }

  /// Whether JSON has to name the branch of a union. With one branch beside null, it need not.
  static boolean isAmbiguous(Schema union) {
    return union.getTypes().size() > (union.getIndexNamed("null") == null ? 1 : 2);
  }

  /// Null if the bytes of this type are not shown as a number.
  static LogicalTypes.@Nullable Decimal decimal(Schema type) {
    return type.getLogicalType() instanceof LogicalTypes.Decimal decimal
            && decimal.getPrecision() <= MAX_DIGITS
        ? decimal
        : null;
  }
}
