package io.millrace.iceberg.parquet;

import io.millrace.tables.column.Column;
import java.util.List;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types.BinaryType;
import org.apache.iceberg.types.Types.BooleanType;
import org.apache.iceberg.types.Types.DateType;
import org.apache.iceberg.types.Types.DecimalType;
import org.apache.iceberg.types.Types.DoubleType;
import org.apache.iceberg.types.Types.FloatType;
import org.apache.iceberg.types.Types.IntegerType;
import org.apache.iceberg.types.Types.ListType;
import org.apache.iceberg.types.Types.LongType;
import org.apache.iceberg.types.Types.MapType;
import org.apache.iceberg.types.Types.NestedField;
import org.apache.iceberg.types.Types.StringType;
import org.apache.iceberg.types.Types.StructType;
import org.apache.iceberg.types.Types.TimestampType;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.PrimitiveType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.apache.parquet.schema.Type.Repetition;
import org.apache.parquet.schema.Types;

/// A table's columns as a schema of Iceberg, and as one of Parquet by appendix A of Iceberg's
/// specification. Everything but the keys of maps is optional.
public final class Schemas {
  private static final int INT_DIGITS = 9;
  private static final int LONG_DIGITS = 18;

  private Schemas() {}

  public static Schema iceberg(int schemaId, Column row) {
    return new Schema(schemaId, type(row).asStructType().fields());
  }

  static org.apache.iceberg.types.Type type(Column column) {
    List<Column> children = column.children();
    return switch (column.kind()) {
      case BOOLEAN -> BooleanType.get();
      case INT -> IntegerType.get();
      case LONG -> LongType.get();
      case FLOAT -> FloatType.get();
      case DOUBLE -> DoubleType.get();
      case DECIMAL -> DecimalType.of(column.precision(), column.scale());
      // Spark cannot load a table that has Iceberg's type for times.
      case STRING, JSON, TIME -> StringType.get();
      case BINARY -> BinaryType.get();
      case DATE -> DateType.get();
      case INSTANT -> TimestampType.withZone();
      case LOCAL_TIMESTAMP -> TimestampType.withoutZone();
      case STRUCT ->
          StructType.of(
              children.stream()
                  .map(each -> NestedField.optional(each.id(), each.name(), type(each)))
                  .toList());
      case LIST -> ListType.ofOptional(children.getFirst().id(), type(children.getFirst()));
      case MAP ->
          MapType.ofOptional(
              children.getFirst().id(),
              children.getLast().id(),
              type(children.getFirst()),
              type(children.getLast()));
    };
  }

  static MessageType parquet(Column row) {
    return new MessageType(row.name(), List.of(fields(row)));
  }

  private static Type[] fields(Column column) {
    return column.children().stream()
        .map(each -> field(each, Repetition.OPTIONAL))
        .toArray(Type[]::new);
  }

  private static Type field(Column column, Repetition repetition) {
    Types.GroupBuilder<?> group = Types.buildGroup(repetition).id(column.id());
    return (Type)
        switch (column.kind()) {
          case STRUCT -> group.addFields(fields(column)).named(column.name());
          case LIST ->
              group
                  .as(LogicalTypeAnnotation.listType())
                  .addField(Types.repeatedGroup().addFields(fields(column)).named("list"))
                  .named(column.name());
          case MAP ->
              group
                  .as(LogicalTypeAnnotation.mapType())
                  .addField(
                      Types.repeatedGroup()
                          .addField(field(column.children().getFirst(), Repetition.REQUIRED))
                          .addField(field(column.children().getLast(), Repetition.OPTIONAL))
                          .named("key_value"))
                  .named(column.name());
          default -> primitive(column, repetition).id(column.id()).named(column.name());
        };
  }

  private static Types.PrimitiveBuilder<PrimitiveType> primitive(
      Column column, Repetition repetition) {
    Types.PrimitiveBuilder<PrimitiveType> builder = Types.primitive(physical(column), repetition);
    return switch (column.kind()) {
      case STRING, JSON, TIME -> builder.as(LogicalTypeAnnotation.stringType());
      case DATE -> builder.as(LogicalTypeAnnotation.dateType());
      case INSTANT, LOCAL_TIMESTAMP ->
          builder.as(
              LogicalTypeAnnotation.timestampType(
                  type(column).equals(TimestampType.withZone()),
                  LogicalTypeAnnotation.TimeUnit.MICROS));
      case DECIMAL ->
          builder
              .length(column.precision() > LONG_DIGITS ? decimalBytes(column) : 0)
              .as(LogicalTypeAnnotation.decimalType(column.scale(), column.precision()));
      default -> builder;
    };
  }

  static int decimalBytes(Column column) {
    return TypeUtil.decimalRequiredBytes(column.precision());
  }

  static PrimitiveTypeName physical(Column column) {
    return switch (column.kind()) {
      case BOOLEAN -> PrimitiveTypeName.BOOLEAN;
      case INT, DATE -> PrimitiveTypeName.INT32;
      case LONG, INSTANT, LOCAL_TIMESTAMP -> PrimitiveTypeName.INT64;
      case FLOAT -> PrimitiveTypeName.FLOAT;
      case DOUBLE -> PrimitiveTypeName.DOUBLE;
      case DECIMAL ->
          column.precision() <= INT_DIGITS
              ? PrimitiveTypeName.INT32
              : column.precision() <= LONG_DIGITS
                  ? PrimitiveTypeName.INT64
                  : PrimitiveTypeName.FIXED_LEN_BYTE_ARRAY;
      default -> PrimitiveTypeName.BINARY;
    };
  }
}
