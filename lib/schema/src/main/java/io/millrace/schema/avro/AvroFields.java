package io.millrace.schema.avro;

import io.millrace.schema.model.FieldReader;
import io.millrace.schema.model.FieldType;
import io.millrace.schema.model.FieldType.Field;
import io.millrace.schema.model.FieldType.Kind;
import io.millrace.schema.model.RecordMemory;
import io.millrace.schema.model.SchemaException;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;
import org.jspecify.annotations.Nullable;

/// Builds the [FieldReader] of an Avro schema. Payloads are validated first, so their lengths and
/// indexes can be trusted.
final class AvroFields {
  private final FieldReader.Count count = new FieldReader.Count();

  /// The records that enclose the type that is being built.
  private final List<String> enclosing = new ArrayList<>();

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Input(byte[] bytes, BinaryDecoder avro, RecordMemory memory) {
    int position() throws IOException {
      return bytes.length - avro.inputStream().available();
    }
  }

  private interface Step {
    @Nullable Object read(Input in) throws IOException;
  }

  private record Part(FieldType type, Step step) {
    Part(Kind kind, Step step) {
      this(FieldType.of(kind), step);
    }
  }

  private AvroFields() {}

  static FieldReader of(AvroSchema schema) throws SchemaException {
    Part root = new AvroFields().part(schema.avro(), 0);
    return new FieldReader(
        root.type,
        (payload, memory) -> {
          schema.validate(payload, payload.length, memory);
          memory.take(payload.length);
          byte[] bytes = schema.isBare() ? AvroSchema.withLength(payload) : payload;
          try {
            return root.step.read(
                new Input(bytes, DecoderFactory.get().binaryDecoder(bytes, null), memory));
          } catch (ArithmeticException | DateTimeException | NumberFormatException e) {
            throw new SchemaException("a time or a decimal is out of its range", e);
          }
        });
  }

  private Part part(Schema schema, int depth) throws SchemaException {
    count.add();
    if (depth >= FieldType.MAX_DEPTH) {
      return json(schema);
    }
    return switch (schema.getType()) {
      case NULL -> new Part(Kind.STRING, in -> null);
      case BOOLEAN -> new Part(Kind.BOOLEAN, in -> in.avro.readBoolean());
      case INT, LONG -> number(schema);
      case FLOAT -> new Part(Kind.FLOAT, in -> in.avro.readFloat());
      case DOUBLE -> new Part(Kind.DOUBLE, in -> in.avro.readDouble());
      case STRING -> new Part(Kind.STRING, in -> bytes(in, schema));
      case BYTES, FIXED -> binary(schema);
      case ENUM -> new Part(Kind.STRING, in -> schema.getEnumSymbols().get(in.avro.readEnum()));
      case RECORD -> record(schema, depth);
      case UNION -> union(schema, depth);
      case ARRAY -> list(part(schema.getElementType(), depth + 1));
      case MAP -> map(part(schema.getValueType(), depth + 1));
    };
  }

  private static Part number(Schema schema) {
    return switch (schema.getLogicalType() == null ? "" : schema.getLogicalType().getName()) {
      case "date" -> new Part(Kind.DATE, in -> in.avro.readInt());
      case "time-millis" -> time(1_000_000);
      case "time-micros" -> time(1_000);
      case "timestamp-millis" -> timestamp(Kind.INSTANT, 1_000);
      case "timestamp-micros" -> timestamp(Kind.INSTANT, 1);
      case "local-timestamp-millis" -> timestamp(Kind.LOCAL_TIMESTAMP, 1_000);
      case "local-timestamp-micros" -> timestamp(Kind.LOCAL_TIMESTAMP, 1);
      default ->
          schema.getType() == Schema.Type.INT
              ? new Part(Kind.INT, in -> in.avro.readInt())
              : new Part(Kind.LONG, in -> in.avro.readLong());
    };
  }

  private static Part time(long nanosPerUnit) {
    return new Part(
        Kind.TIME,
        in ->
            DateTimeFormatter.ISO_LOCAL_TIME.format(
                LocalTime.ofNanoOfDay(Math.multiplyExact(in.avro.readLong(), nanosPerUnit))));
  }

  private static Part timestamp(Kind kind, long microsPerUnit) {
    return new Part(kind, in -> Math.multiplyExact(in.avro.readLong(), microsPerUnit));
  }

  private static Part binary(Schema schema) {
    LogicalTypes.Decimal decimal = AvroTypes.decimal(schema);
    if (decimal == null) {
      return new Part(Kind.BINARY, in -> bytes(in, schema));
    } else if (decimal.getPrecision() > FieldType.MAX_PRECISION) {
      return new Part(Kind.STRING, in -> decimal(bytes(in, schema), decimal).toPlainString());
    }
    return new Part(
        FieldType.decimal(decimal.getPrecision(), decimal.getScale()),
        in -> decimal(bytes(in, schema), decimal));
  }

  private static BigDecimal decimal(byte[] bytes, LogicalTypes.Decimal type) {
    BigInteger digits = new BigInteger(bytes);
    BigDecimal number = new BigDecimal(digits, type.getScale());
    // Counting the digits of a huge number would be slow.
    if (digits.bitLength() > 4 * type.getPrecision() || number.precision() > type.getPrecision()) {
      throw new ArithmeticException("too many digits");
    }
    return number;
  }

  private static byte[] bytes(Input in, Schema schema) throws IOException {
    byte[] bytes =
        new byte
            [schema.getType() == Schema.Type.FIXED
                ? schema.getFixedSize()
                : (int) in.avro.readLong()];
    in.avro.readFixed(bytes);
    return bytes;
  }

  private Part record(Schema schema, int depth) throws SchemaException {
    if (schema.getFields().isEmpty() || enclosing.contains(schema.getFullName())) {
      return json(schema);
    }
    enclosing.add(schema.getFullName());
    List<Field> fields = new ArrayList<>();
    Step[] steps = new Step[schema.getFields().size()];
    for (Schema.Field field : schema.getFields()) {
      Part part = part(field.schema(), depth + 1);
      fields.add(new Field(field.name(), List.copyOf(field.aliases()), "", part.type));
      steps[field.pos()] = part.step;
    }
    enclosing.remove(enclosing.size() - 1);
    return new Part(
        FieldType.struct(fields),
        in -> {
          in.memory.take((long) FieldReader.VALUE_BYTES * steps.length);
          @Nullable Object[] values = new Object[steps.length];
          for (int i = 0; i < steps.length; i++) {
            values[i] = steps[i].read(in);
          }
          return values;
        });
  }

  /// A union of several types beside null becomes a struct with a field for each.
  private Part union(Schema schema, int depth) throws SchemaException {
    List<Field> fields = new ArrayList<>();
    Step[] steps = new Step[schema.getTypes().size()];
    int[] slots = new int[steps.length];
    for (int i = 0; i < steps.length; i++) {
      Schema branch = schema.getTypes().get(i);
      slots[i] = fields.size();
      steps[i] = in -> null;
      if (branch.getType() != Schema.Type.NULL) {
        Part part = part(branch, depth + 1);
        boolean isUnique =
            schema.getTypes().stream()
                    .filter(each -> each.getName().equals(branch.getName()))
                    .count()
                == 1;
        fields.add(new Field(isUnique ? branch.getName() : branch.getFullName(), part.type));
        steps[i] = part.step;
      }
    }
    if (fields.size() <= 1) {
      return new Part(
          fields.isEmpty() ? FieldType.of(Kind.STRING) : fields.get(0).type(),
          in -> steps[in.avro.readIndex()].read(in));
    }
    return new Part(
        FieldType.struct(fields),
        in -> {
          int branch = in.avro.readIndex();
          Object value = steps[branch].read(in);
          if (value == null) {
            return null;
          }
          in.memory.take((long) FieldReader.VALUE_BYTES * fields.size());
          Object[] values = new Object[fields.size()];
          values[slots[branch]] = value;
          return values;
        });
  }

  private static Part list(Part element) {
    return new Part(
        FieldType.list(element.type),
        in -> {
          List<@Nullable Object> values = new ArrayList<>();
          for (long left = block(in); left > 0; left = left > 1 ? left - 1 : block(in)) {
            values.add(element.step.read(in));
          }
          return values;
        });
  }

  private static Part map(Part value) {
    return new Part(
        FieldType.map(FieldType.of(Kind.STRING), value.type),
        in -> {
          Map<String, @Nullable Object> values = new LinkedHashMap<>();
          for (long left = block(in); left > 0; left = left > 1 ? left - 1 : block(in)) {
            in.memory.take(3 * FieldReader.VALUE_BYTES);
            values.put(in.avro.readString(), value.step.read(in));
          }
          return values;
        });
  }

  /// Returns the number of items in the next block.
  private static long block(Input in) throws IOException {
    long count = in.avro.readLong();
    if (count < 0) {
      var unused = in.avro.readLong(); // its size in bytes
    }
    in.memory.take(2 * FieldReader.VALUE_BYTES * Math.abs(count));
    return Math.abs(count);
  }

  private static Part json(Schema schema) {
    return new Part(
        Kind.JSON,
        in -> {
          int from = in.position();
          GenericDatumReader.skip(schema, in.avro);
          return AvroReader.json(
              schema, Arrays.copyOfRange(in.bytes, from, in.position()), in.memory);
        });
  }
}
