package io.millrace.iceberg.parquet;

import io.millrace.schema.model.FieldType.Kind;
import io.millrace.tables.column.Column;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.iceberg.Metrics;
import org.apache.iceberg.expressions.Literal;
import org.apache.iceberg.types.Conversions;
import org.apache.iceberg.util.BinaryUtil;
import org.apache.iceberg.util.UnicodeUtil;
import org.apache.parquet.column.statistics.Statistics;
import org.apache.parquet.hadoop.metadata.BlockMetaData;
import org.apache.parquet.hadoop.metadata.ColumnChunkMetaData;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.MessageType;
import org.jspecify.annotations.Nullable;

/// Turns the statistics of a Parquet file into those of its manifest entry, by which engines skip
/// files. A bound that is in doubt is left out.
final class FileMetrics {
  /// As in Iceberg's own writers, later columns have none.
  private static final int MAX_COLUMNS = 100;

  private static final int BOUND_LENGTH = 16;

  private FileMetrics() {}

  /// @param withNan the ids of the columns that have a NaN
  static Metrics of(Column row, MessageType schema, BlockMetaData group, Set<Integer> withNan) {
    Map<Integer, Column> unrepeated = new HashMap<>();
    collect(row, unrepeated);
    Map<Integer, Long> sizes = new TreeMap<>();
    Map<Integer, Long> values = new TreeMap<>();
    Map<Integer, Long> nulls = new TreeMap<>();
    Map<Integer, Long> nanCounts = new TreeMap<>();
    Map<Integer, ByteBuffer> lower = new TreeMap<>();
    Map<Integer, ByteBuffer> upper = new TreeMap<>();
    for (ColumnChunkMetaData chunk : group.getColumns()) {
      int id = schema.getType(chunk.getPath().toArray()).getId().intValue();
      Column column = unrepeated.get(id);
      Statistics<?> statistics = chunk.getStatistics();
      if (column == null || values.size() >= MAX_COLUMNS || !statistics.isNumNullsSet()) {
        continue;
      }
      sizes.put(id, chunk.getTotalSize());
      values.put(id, chunk.getValueCount());
      nulls.put(id, statistics.getNumNulls());
      if (withNan.contains(id)) {
        continue; // Engines differ in whether NaN is above all numbers.
      } else if (column.kind() == Kind.FLOAT || column.kind() == Kind.DOUBLE) {
        nanCounts.put(id, 0L);
      }
      if (statistics.hasNonNullValue()) {
        lower.compute(id, (_, _) -> bound(column, statistics.genericGetMin(), false));
        upper.compute(id, (_, _) -> bound(column, statistics.genericGetMax(), true));
      }
    }
    return new Metrics(group.getRowCount(), sizes, values, nulls, nanCounts, lower, upper);
  }

  private static void collect(Column column, Map<Integer, Column> unrepeated) {
    unrepeated.put(column.id(), column);
    if (column.kind() == Kind.STRUCT) {
      column.children().forEach(child -> collect(child, unrepeated));
    }
  }

  private static @Nullable ByteBuffer bound(Column column, Object value, boolean isUpper) {
    Object bound =
        switch (column.kind()) {
          case DECIMAL ->
              new BigDecimal(
                  value instanceof Binary digits
                      ? new BigInteger(digits.getBytes())
                      : BigInteger.valueOf(((Number) value).longValue()),
                  column.scale());
          case STRING, JSON, TIME -> {
            Literal<CharSequence> text = Literal.of(((Binary) value).toStringUsingUTF8());
            yield valueOf(
                isUpper
                    ? UnicodeUtil.truncateStringMax(text, BOUND_LENGTH)
                    : UnicodeUtil.truncateStringMin(text, BOUND_LENGTH));
          }
          case BINARY -> {
            Literal<ByteBuffer> bytes = Literal.of(ByteBuffer.wrap(((Binary) value).getBytes()));
            yield valueOf(
                isUpper
                    ? BinaryUtil.truncateBinaryMax(bytes, BOUND_LENGTH)
                    : BinaryUtil.truncateBinaryMin(bytes, BOUND_LENGTH));
          }
          default -> value;
        };
    return bound == null ? null : Conversions.toByteBuffer(Schemas.type(column), bound);
  }

  /// A text of the highest characters has no shorter upper bound.
  private static @Nullable Object valueOf(@Nullable Literal<?> literal) {
    return literal == null ? null : literal.value();
  }
}
