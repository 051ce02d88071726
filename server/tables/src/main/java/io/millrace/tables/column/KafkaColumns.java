package io.millrace.tables.column;

import io.millrace.schema.model.FieldType.Kind;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The struct `kafka`, the first column of every table. The constants are indexes in it.
public final class KafkaColumns {
  public static final int PARTITION = 0;
  public static final int OFFSET = 1;
  public static final int LEADER_EPOCH = 2;
  public static final int TIMESTAMP = 3;
  public static final int KEY = 4;
  public static final int HEADERS = 5;
  public static final int SCHEMA_ID = 6;
  public static final int VALUE = 7;
  public static final int ERROR = 8;

  public static final Column STRUCT =
      column(
          1,
          "kafka",
          Kind.STRUCT,
          column(2, "partition", Kind.INT),
          column(3, "offset", Kind.LONG),
          column(4, "leader_epoch", Kind.INT),
          column(5, "timestamp", Kind.INSTANT),
          column(6, "key", Kind.BINARY),
          column(
              7,
              "headers",
              Kind.LIST,
              column(
                  11,
                  "element",
                  Kind.STRUCT,
                  column(12, "key", Kind.STRING),
                  column(13, "value", Kind.BINARY))),
          column(8, "schema_id", Kind.STRING),
          column(9, "value", Kind.BINARY),
          column(10, "error", Kind.STRING));

  /// The row of a new table.
  public static final Column ROW = column(0, "table", Kind.STRUCT, STRUCT);

  /// The name of the field by which a table is partitioned.
  public static final String DAY = "kafka_day";

  public static final long MICROS_PER_DAY = 86_400_000_000L;

  private KafkaColumns() {}

  private static Column column(int id, String name, Kind kind, Column... children) {
    return new Column(id, name, kind, 0, 0, List.of(children), Column.Origin.NONE);
  }

  public static int idOf(int index) {
    return STRUCT.children().get(index).id();
  }

  public static @Nullable Object get(@Nullable Object[] row, int index) {
    return ((@Nullable Object[]) Objects.requireNonNull(row[0]))[index];
  }

  /// Like [#get], for the numbers that every row has.
  public static long number(@Nullable Object[] row, int index) {
    return ((Number) Objects.requireNonNull(get(row, index))).longValue();
  }
}
