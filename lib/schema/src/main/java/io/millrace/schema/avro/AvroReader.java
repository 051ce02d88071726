package io.millrace.schema.avro;

import com.fasterxml.jackson.core.JsonGenerator;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.JsonOutput;
import io.millrace.schema.model.RecordMemory;
import io.millrace.schema.model.SchemaException;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.avro.InvalidNumberEncodingException;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.io.Decoder;
import org.apache.avro.io.DecoderFactory;

/// Converts one value from Avro's binary encoding to JSON. Avro's `GenericDatumReader` is not used:
/// it builds the whole value in memory, and its limits are properties of the whole process.
final class AvroReader {
  private final ByteArrayInputStream rest;
  private final Decoder in;
  private final JsonGenerator out;

  private AvroReader(ByteArrayInputStream rest, JsonGenerator out) {
    this.out = out;
    this.rest = rest;
    // It does not read ahead, so `rest` knows how much is left.
    this.in = DecoderFactory.get().directBinaryDecoder(rest, null);
  }

  static String json(Schema schema, byte[] bytes, RecordMemory memory) throws IOException {
    var rest = new ByteArrayInputStream(bytes);
    // A string is copied as bytes, as characters and as text before it is written.
    memory.take(4L * bytes.length);
    String json;
    try {
      json = JsonOutput.of(memory, out -> new AvroReader(rest, out).value(schema, 0));
    } catch (EOFException e) {
      throw new SchemaException("it ends too early", e);
    } catch (InvalidNumberEncodingException e) {
      throw new SchemaException("a number has too many bytes", e);
    }
    if (rest.available() > 0) {
      throw new SchemaException(rest.available() + " bytes are left over");
    }
    return json;
  }

  private void value(Schema type, int depth) throws IOException {
    if (depth >= Json.MAX_DEPTH) {
      throw new SchemaException("it is nested more than " + Json.MAX_DEPTH + " deep");
    }
    switch (type.getType()) {
      case NULL -> out.writeNull();
      case BOOLEAN -> out.writeBoolean(in.readBoolean());
      case INT -> out.writeNumber(in.readInt());
      case LONG -> out.writeNumber(in.readLong());
      case FLOAT -> real(Float.toString(in.readFloat()));
      case DOUBLE -> real(Double.toString(in.readDouble()));
      case STRING -> out.writeString(string());
      case BYTES -> binary(type, bytes(in.readLong()));
      case FIXED -> binary(type, bytes(type.getFixedSize()));
      case ENUM -> out.writeString(choice(type.getEnumSymbols(), "an enum"));
      case ARRAY -> {
        out.writeStartArray();
        blocks(type.getElementType(), false, depth);
        out.writeEndArray();
      }
      case MAP -> {
        out.writeStartObject();
        blocks(type.getValueType(), true, depth);
        out.writeEndObject();
      }
      case RECORD -> {
        out.writeStartObject();
        for (Schema.Field field : type.getFields()) {
          out.writeFieldName(field.name());
          value(field.schema(), depth + 1);
        }
        out.writeEndObject();
      }
      case UNION -> {
        Schema branch = choice(type.getTypes(), "a union");
        boolean isNamed = branch.getType() != Schema.Type.NULL && AvroTypes.isAmbiguous(type);
        if (isNamed) {
          out.writeStartObject();
          out.writeFieldName(branch.getFullName());
        }
        value(branch, depth + 1);
        if (isNamed) {
          out.writeEndObject();
        }
      }
    }
  }

  /// JSON has no numbers for NaN and the infinities.
  private void real(String number) throws IOException {
    if (Character.isDigit(number.charAt(number.length() - 1))) {
      out.writeNumber(number);
    } else {
      out.writeString(number);
    }
  }

  /// A character for each byte, as in Avro's own JSON.
  private void binary(Schema type, byte[] bytes) throws IOException {
    LogicalTypes.Decimal decimal = AvroTypes.decimal(type);
    if (decimal != null && bytes.length > 0 && bytes.length <= AvroTypes.MAX_DIGITS / 2) {
      out.writeNumber(new BigDecimal(new BigInteger(bytes), decimal.getScale()).toPlainString());
    } else {
      out.writeString(new String(bytes, StandardCharsets.ISO_8859_1));
    }
  }

  /// Every item adds to the output, so the output limit stops an absurd count.
  private void blocks(Schema item, boolean isMap, int depth) throws IOException {
    for (long count = in.readLong(); count != 0; count = in.readLong()) {
      if (count < 0) {
        // The size of the block follows, for readers that skip it.
        in.readLong();
      }
      for (long left = count; left != 0; left -= Long.signum(count)) {
        if (isMap) {
          out.writeFieldName(string());
        }
        value(item, depth + 1);
      }
    }
  }

  private <T> T choice(List<T> choices, String what) throws IOException {
    int index = in.readInt();
    if (index < 0 || index >= choices.size()) {
      throw new SchemaException(what + " of " + choices.size() + " has no number " + index);
    }
    return choices.get(index);
  }

  private String string() throws IOException {
    return Json.utf8(ByteBuffer.wrap(bytes(in.readLong())));
  }

  private byte[] bytes(long length) throws IOException {
    if (length < 0 || length > rest.available()) {
      throw new SchemaException(
          "it has a length of " + length + " where " + rest.available() + " bytes are left");
    }
    return rest.readNBytes((int) length);
  }
}
