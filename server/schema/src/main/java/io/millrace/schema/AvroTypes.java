package io.millrace.schema;

import java.util.List;
import org.apache.avro.LogicalTypes;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/// Parses Avro schemas, and holds the conventions shared by reader and writer.
final class AvroTypes {
  /// A decimal with more digits is shown as bytes: the time to print one grows faster than its
  /// length.
  static final int MAX_DIGITS = 400;

  private AvroTypes() {}

  /// Returns the last schema, which may name the types of those before it. Names and defaults are
  /// not validated, since the registry has accepted them and records were written with them.
  static Schema parse(List<String> texts) throws SchemaException {
    try {
      Schema.Parser parser =
          new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
      texts.subList(0, texts.size() - 1).forEach(parser::parse);
      return parser.parse(texts.getLast());
    } catch (RuntimeException | StackOverflowError e) {
      // Avro has no one exception for a bad schema.
      throw new SchemaException(Json.excerpt(String.valueOf(e.getMessage())), e);
    }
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
