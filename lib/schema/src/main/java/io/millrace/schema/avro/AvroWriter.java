package io.millrace.schema.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.RecordMemory;
import io.millrace.schema.model.SchemaException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.internal.Accessor;

/// Converts JSON to Avro's binary encoding. Avro's `JsonDecoder` is not used: it requires every
/// union branch to be named, ignores defaults, and does not locate errors.
final class AvroWriter {
  /// Unions in unions are tried branch by branch, and defaults may hold defaults. Both can
  /// multiply, so a value that takes more steps or bytes than this is refused.
  private static final int MAX_STEPS = 5_000_000;

  private static final int MAX_BYTES = 64 << 20;

  private static final List<String> NOT_FINITE = List.of("NaN", "Infinity", "-Infinity");

  private final Bytes bytes = new Bytes();
  private final Encoder out = EncoderFactory.get().directBinaryEncoder(bytes, null);
  private int steps;

  private final RecordMemory memory;

  private AvroWriter(RecordMemory memory) {
    this.memory = memory;
  }

  /// Can discard the output of a branch that did not match.
  private static final class Bytes extends ByteArrayOutputStream {
    void cutTo(int size) {
      count = size;
    }
  }

  /// A value that does not fit its type. Unions drop most of these, so it is cheap to make: it has
  /// no stack trace, and its text is put together only when it is shown.
  private static final class Misfit extends Exception {
    private static final long serialVersionUID = 1;

    private final transient Supplier<String> what;
    private String path = "";

    Misfit(Supplier<String> what) {
      super(null, null, false, false);
      this.what = what;
    }
  }

  static byte[] bytes(Schema schema, JsonNode value, RecordMemory memory) throws IOException {
    AvroWriter writer = new AvroWriter(memory);
    try {
      writer.value(schema, value, 0);
    } catch (Misfit e) {
      throw new SchemaException(
          (e.path.isEmpty() ? "it" : Json.excerpt(e.path)) + " " + e.what.get(), e);
    }
    return writer.bytes.toByteArray();
  }

  private void value(Schema type, JsonNode value, int depth) throws IOException, Misfit {
    if (depth >= Json.MAX_DEPTH || ++steps > MAX_STEPS || bytes.size() > MAX_BYTES) {
      throw new SchemaException("it is too large, or nested too deep");
    }
    memory.require(3L * bytes.size()); // the buffer doubles, and is copied
    if (!isOfKind(type, value)) {
      throw misfit(type, value);
    }
    switch (type.getType()) {
      case NULL -> out.writeNull();
      case BOOLEAN -> out.writeBoolean(value.booleanValue());
      case INT -> out.writeInt(value.intValue());
      case LONG -> out.writeLong(value.longValue());
      case FLOAT -> out.writeFloat(Float.parseFloat(value.asText()));
      case DOUBLE -> out.writeDouble(Double.parseDouble(value.asText()));
      case STRING -> out.writeString(value.textValue());
      case ENUM -> out.writeEnum(type.getEnumOrdinal(value.textValue()));
      case BYTES -> out.writeBytes(binary(type, value));
      case FIXED -> out.writeFixed(binary(type, value));
      case RECORD -> fields(type, value, depth);
      case UNION -> union(type, value, depth);
      case ARRAY -> {
        out.setItemCount(value.size());
        for (int i = 0; i < value.size(); i++) {
          part("[" + i + "]", type.getElementType(), value.get(i), depth);
        }
        out.writeArrayEnd();
      }
      case MAP -> {
        out.setItemCount(value.size());
        for (Map.Entry<String, JsonNode> entry : value.properties()) {
          out.writeString(entry.getKey());
          part("." + entry.getKey(), type.getValueType(), entry.getValue(), depth);
        }
        out.writeMapEnd();
      }
    }
  }

  private static boolean isOfKind(Schema type, JsonNode value) {
    return switch (type.getType()) {
      case NULL -> value.isNull();
      case BOOLEAN -> value.isBoolean();
      case INT -> value.isIntegralNumber() && value.canConvertToInt();
      case LONG -> value.isIntegralNumber() && value.canConvertToLong();
      case FLOAT ->
          value.isNumber()
              ? Float.isFinite(Float.parseFloat(value.asText()))
              : NOT_FINITE.contains(value.asText());
      case DOUBLE ->
          value.isNumber()
              ? Double.isFinite(Double.parseDouble(value.asText()))
              : NOT_FINITE.contains(value.asText());
      case STRING -> value.isTextual();
      case ENUM -> value.isTextual() && type.hasEnumSymbol(value.textValue());
      case BYTES, FIXED -> value.isTextual() || value.isNumber();
      case ARRAY -> value.isArray();
      case MAP, RECORD -> value.isObject();
      case UNION -> true;
    };
  }

  private void part(String step, Schema type, JsonNode value, int depth)
      throws IOException, Misfit {
    try {
      value(type, value, depth + 1);
    } catch (Misfit e) {
      e.path = step + e.path;
      throw e;
    }
  }

  /// A field that the schema lacks is rejected: it is a typo, or data that would be lost.
  private void fields(Schema type, JsonNode value, int depth) throws IOException, Misfit {
    for (Map.Entry<String, JsonNode> given : value.properties()) {
      if (type.getField(given.getKey()) == null) {
        throw new Misfit(
            () ->
                "has '%s', which is none of the fields %s"
                    .formatted(
                        Json.excerpt(given.getKey()),
                        listed(type.getFields().stream().map(Schema.Field::name).toList())));
      }
    }
    for (Schema.Field field : type.getFields()) {
      JsonNode given = value.get(field.name());
      if (given == null && field.hasDefaultValue()) {
        // The default in its original JSON form. `defaultVal` would convert it to Java objects.
        given = Accessor.defaultValue(field);
      } else if (given == null && field.schema().isNullable()) {
        given = NullNode.getInstance();
      } else if (given == null) {
        throw new Misfit(() -> "lacks '" + Json.excerpt(field.name()) + "', which has no default");
      }
      part("." + field.name(), field.schema(), given, depth);
    }
  }

  /// Takes `{"branch": value}`, or a bare value for the first branch that it fits. An object can be
  /// both, so the form that [AvroReader] prints for this union is tried first.
  private void union(Schema type, JsonNode value, int depth) throws IOException, Misfit {
    Integer named =
        value.isObject() && value.size() == 1
            ? type.getIndexNamed(value.fieldNames().next())
            : null;
    if (named != null && AvroTypes.isAmbiguous(type)) {
      branch(type, named, value.elements().next(), depth);
      return;
    }
    int start = bytes.size();
    Misfit closest = null;
    for (int i = 0; i < type.getTypes().size(); i++) {
      if (isOfKind(type.getTypes().get(i), value)) {
        try {
          branch(type, i, value, depth);
          return;
        } catch (Misfit e) {
          bytes.cutTo(start);
          closest = closest == null || e.path.length() > closest.path.length() ? e : closest;
        }
      }
    }
    if (named == null) {
      throw closest == null ? misfit(type, value) : closest;
    }
    branch(type, named, value.elements().next(), depth);
  }

  private void branch(Schema union, int index, JsonNode value, int depth)
      throws IOException, Misfit {
    out.writeIndex(index);
    value(union.getTypes().get(index), value, depth + 1);
  }

  private static byte[] binary(Schema type, JsonNode value) throws Misfit {
    boolean isFixed = type.getType() == Schema.Type.FIXED;
    if (value.isTextual()) {
      String text = value.textValue();
      if (text.chars().anyMatch(each -> each > 0xff)
          || (isFixed && text.length() != type.getFixedSize())) {
        throw misfit(type, value);
      }
      return text.getBytes(StandardCharsets.ISO_8859_1);
    }
    LogicalTypes.Decimal decimal = AvroTypes.decimal(type);
    BigDecimal number = value.decimalValue().stripTrailingZeros();
    // Checked before it is scaled, which would write out all the zeros of 1e999999999.
    long whole = number.signum() == 0 ? 0 : (long) number.precision() - number.scale();
    if (decimal == null
        || number.scale() > decimal.getScale()
        || whole > decimal.getPrecision() - decimal.getScale()
        || (isFixed && type.getFixedSize() > MAX_BYTES)) {
      throw misfit(type, value);
    }
    byte[] digits = number.setScale(decimal.getScale()).unscaledValue().toByteArray();
    if (!isFixed) {
      return digits;
    }
    byte[] padded = new byte[type.getFixedSize()];
    Arrays.fill(padded, (byte) (number.signum() < 0 ? -1 : 0));
    System.arraycopy(digits, 0, padded, padded.length - digits.length, digits.length);
    return padded;
  }

  private static Misfit misfit(Schema type, JsonNode value) {
    return new Misfit(
        () -> "is " + Json.excerpt(value.toString()) + ", but must be " + wanted(type));
  }

  private static String wanted(Schema type) {
    LogicalTypes.Decimal decimal = AvroTypes.decimal(type);
    if (decimal != null) {
      return "a number with at most %d digits before the point and %d after it"
          .formatted(decimal.getPrecision() - decimal.getScale(), decimal.getScale());
    }
    return switch (type.getType()) {
      case ENUM -> "one of " + listed(type.getEnumSymbols());
      case UNION -> "one of " + listed(type.getTypes().stream().map(AvroWriter::wanted).toList());
      case BYTES -> "a string with a character up to U+00FF for each byte";
      case FIXED -> "a string of " + type.getFixedSize() + " characters up to U+00FF";
      default -> Json.excerpt(type.getFullName());
    };
  }

  private static String listed(List<String> names) {
    return Json.excerpt(String.join(", ", names));
  }
}
