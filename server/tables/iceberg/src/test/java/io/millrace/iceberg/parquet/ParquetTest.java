package io.millrace.iceberg.parquet;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.schema.model.FieldType;
import io.millrace.schema.model.FieldType.Field;
import io.millrace.schema.model.FieldType.Kind;
import io.millrace.schema.model.RecordMemory;
import io.millrace.tables.column.Column;
import io.millrace.tables.column.Evolution;
import io.millrace.tables.column.KafkaColumns;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.Metrics;
import org.apache.iceberg.types.Comparators;
import org.apache.iceberg.types.Conversions;
import org.apache.iceberg.types.Type;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Random rows of random types come back unchanged, and lie within their file's bounds.
final class ParquetTest {
  private Random random = new Random(0);

  @Test
  void rowsSurviveAFileAndItsBoundsHold() throws IOException {
    for (int seed = 0; seed < 40 * Integer.getInteger("millrace.rounds", 1); seed++) {
      random = new Random(seed);
      FieldType struct = struct(0);
      Evolution.Result table = Evolution.adapt(KafkaColumns.ROW, struct, 1);
      RowWriter writer = new RowWriter(table.column(), 1 << 20);
      List<@Nullable Object[]> rows = new ArrayList<>();
      for (int i = 1 + random.nextInt(seed % 10 == 0 ? 2_000 : 20); i > 0; i--) {
        rows.add(table.binding().struct(fields(struct), new RecordMemory(1 << 20)));
        writer.add(rows.getLast());
      }
      RowWriter.File file = writer.finish();
      RowReader reader = new RowReader(file.content(), table.column());
      for (@Nullable Object[] row : rows) {
        assertThat(text(reader.next())).as("seed %d", seed).isEqualTo(text(row));
        checkBounds(table.column(), row, file.metrics(), seed);
      }
      assertThat(reader.hasNext()).isFalse();
      assertThat(file.metrics().columnSizes())
          .containsOnlyKeys(file.metrics().valueCounts().keySet());
    }
  }

  private static void checkBounds(
      Column column, @Nullable Object value, Metrics metrics, int seed) {
    if (value == null) {
      assertThat(metrics.nullValueCounts().getOrDefault(column.id(), 1L))
          .as("seed %d", seed)
          .isPositive();
    } else if (value instanceof Object[] fields) {
      for (int i = 0; i < fields.length; i++) {
        checkBounds(column.children().get(i), fields[i], metrics, seed);
      }
    } else if (metrics.lowerBounds().containsKey(column.id())) {
      Type.PrimitiveType type = Schemas.type(column).asPrimitiveType();
      Comparator<Object> order = Comparators.forType(type);
      Object plain = value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : value;
      ByteBuffer upper = metrics.upperBounds().get(column.id());
      assertThat(
              order.compare(
                  Conversions.fromByteBuffer(type, metrics.lowerBounds().get(column.id())), plain))
          .as("seed %d", seed)
          .isNotPositive();
      assertThat(upper == null ? 1 : order.compare(Conversions.fromByteBuffer(type, upper), plain))
          .as("seed %d", seed)
          .isNotNegative();
    } else if (column.children().isEmpty()) {
      assertThat(column.kind())
          .as("only NaN leaves a column without bounds")
          .isIn(Kind.FLOAT, Kind.DOUBLE);
    }
  }

  private static String text(@Nullable Object value) {
    return switch (value) {
      case null -> "null";
      case String string -> Arrays.toString(string.getBytes(StandardCharsets.UTF_8));
      case byte[] bytes -> Arrays.toString(bytes);
      case Object[] fields -> "struct" + text(Arrays.asList(fields));
      case List<?> items -> items.stream().map(ParquetTest::text).toList().toString();
      case Map<?, ?> map ->
          map.entrySet().stream()
              .map(each -> text(each.getKey()) + "=" + text(each.getValue()))
              .toList()
              .toString();
      default -> value.toString();
    };
  }

  private FieldType struct(int depth) {
    return FieldType.struct(
        IntStream.range(0, 1 + random.nextInt(6))
            .mapToObj(i -> new Field("f" + i, type(depth + 1)))
            .toList());
  }

  private FieldType type(int depth) {
    List<Kind> kinds = List.of(Kind.values());
    Kind kind = kinds.get(random.nextInt(depth > 2 ? kinds.indexOf(Kind.STRUCT) : kinds.size()));
    return switch (kind) {
      case STRUCT -> struct(depth);
      case LIST -> FieldType.list(type(depth + 1));
      case MAP ->
          FieldType.map(
              FieldType.of(random.nextBoolean() ? Kind.STRING : Kind.LONG), type(depth + 1));
      case DECIMAL -> FieldType.decimal(2 + random.nextInt(37), 2);
      default -> FieldType.of(kind);
    };
  }

  private @Nullable Object[] fields(FieldType struct) {
    return struct.fields().stream().map(each -> nullable(each.type())).toArray();
  }

  private @Nullable Object nullable(FieldType type) {
    return random.nextInt(5) == 0 ? null : value(type);
  }

  private Object value(FieldType type) {
    return switch (type.kind()) {
      case BOOLEAN -> random.nextBoolean();
      case INT, DATE -> random.nextInt();
      case LONG, INSTANT, LOCAL_TIMESTAMP -> random.nextLong();
      case FLOAT -> (float) real();
      case DOUBLE -> real();
      case DECIMAL ->
          new BigDecimal(
              new BigInteger(200, random)
                  .mod(BigInteger.TEN.pow(type.precision()))
                  .multiply(BigInteger.valueOf(random.nextInt(3) - 1)),
              type.scale());
      case STRING, JSON, TIME ->
          String.join(
              "",
              Stream.generate(
                      () ->
                          List.of("a", "é", "\uffff", "😀", "\udbff\udfff").get(random.nextInt(5)))
                  .limit(random.nextInt(30))
                  .toList());
      case BINARY -> {
        byte[] bytes = new byte[random.nextInt(30)];
        IntStream.range(0, bytes.length).forEach(i -> bytes[i] = (byte) (random.nextInt(3) - 1));
        yield bytes;
      }
      case STRUCT -> fields(type);
      case LIST ->
          Stream.generate(() -> nullable(type.fields().getFirst().type()))
              .limit(random.nextInt(3))
              .toList();
      case MAP -> {
        Map<Object, @Nullable Object> map = new LinkedHashMap<>();
        for (int i = random.nextInt(3); i > 0; i--) {
          map.put(value(type.fields().getFirst().type()), nullable(type.fields().getLast().type()));
        }
        yield map;
      }
    };
  }

  private double real() {
    return List.of(
            0.0,
            -0.0,
            Double.NEGATIVE_INFINITY,
            random.nextGaussian(),
            random.nextInt(20) == 0 ? Double.NaN : 1)
        .get(random.nextInt(5));
  }
}
