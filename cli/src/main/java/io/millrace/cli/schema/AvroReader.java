package io.millrace.cli.schema;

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

/// Makes JSON of one value in Avro's binary encoding. Avro's `GenericDatumReader` is not used: it
/// builds the whole value in memory, and its limits are properties of the whole process.
final class AvroReader {
  private final ByteArrayInputStream rest;
  private final Decoder in;
  private final JsonOutput out = new JsonOutput();

  private AvroReader(ByteArrayInputStream rest) {
    this.rest = rest;
    // It does not read ahead, so `rest` knows how much is left.
    this.in = DecoderFactory.get().directBinaryDecoder(rest, null);
  }

  static String json(Schema schema, byte[] bytes, int start) throws IOException {
    var reader = new AvroReader(new ByteArrayInputStream(bytes, start, bytes.length - start));
    try {
      reader.value(schema, 0);
    } catch (EOFException e) {
      throw new SchemaException("it ends too early", e);
    } catch (InvalidNumberEncodingException e) {
      throw new SchemaException("a number has too many bytes", e);
    }
    if (reader.rest.available() > 0) {
      throw new SchemaException(reader.rest.available() + " bytes are left over");
    }
    return reader.out.toString();
  }

  private void value(Schema type, int depth) throws IOException {
    if (depth >= Json.MAX_DEPTH) {
      throw new SchemaException("it is nested more than " + Json.MAX_DEPTH + " deep");
    }
    switch (type.getType()) {
      case NULL -> out.raw("null");
      case BOOLEAN -> out.raw(Boolean.toString(in.readBoolean()));
      case INT -> out.raw(Integer.toString(in.readInt()));
      case LONG -> out.raw(Long.toString(in.readLong()));
      case FLOAT -> real(Float.toString(in.readFloat()));
      case DOUBLE -> real(Double.toString(in.readDouble()));
      case STRING -> out.quoted(string());
      case BYTES -> binary(type, bytes(in.readLong()));
      case FIXED -> binary(type, bytes(type.getFixedSize()));
      case ENUM -> out.quoted(choice(type.getEnumSymbols(), "an enum"));
      case ARRAY -> blocks(type.getElementType(), false, depth);
      case MAP -> blocks(type.getValueType(), true, depth);
      case RECORD -> {
        out.raw("{");
        for (Schema.Field field : type.getFields()) {
          out.raw(field.pos() == 0 ? "" : ",");
          out.name(field.name());
          value(field.schema(), depth + 1);
        }
        out.raw("}");
      }
      case UNION -> {
        Schema branch = choice(type.getTypes(), "a union");
        boolean isNamed = branch.getType() != Schema.Type.NULL && AvroTypes.isAmbiguous(type);
        if (isNamed) {
          out.raw("{");
          out.name(branch.getFullName());
        }
        value(branch, depth + 1);
        out.raw(isNamed ? "}" : "");
      }
    }
  }

  /// JSON has no numbers for NaN and the infinities.
  private void real(String number) throws SchemaException {
    if (Character.isDigit(number.charAt(number.length() - 1))) {
      out.raw(number);
    } else {
      out.quoted(number);
    }
  }

  /// A character for each byte, as in Avro's own JSON.
  private void binary(Schema type, byte[] bytes) throws SchemaException {
    LogicalTypes.Decimal decimal = AvroTypes.decimal(type);
    if (decimal != null && bytes.length > 0 && bytes.length <= AvroTypes.MAX_DIGITS / 2) {
      out.raw(new BigDecimal(new BigInteger(bytes), decimal.getScale()).toPlainString());
    } else {
      out.quoted(new String(bytes, StandardCharsets.ISO_8859_1));
    }
  }

  /// Every item adds to the output, whose limit so ends a count that is absurd.
  private void blocks(Schema item, boolean isMap, int depth) throws IOException {
    out.raw(isMap ? "{" : "[");
    String comma = "";
    for (long count = in.readLong(); count != 0; count = in.readLong()) {
      if (count < 0) {
        // The size of the block follows, for readers that skip it.
        in.readLong();
      }
      for (long left = count; left != 0; left -= Long.signum(count)) {
        out.raw(comma);
        comma = ",";
        if (isMap) {
          out.name(string());
        }
        value(item, depth + 1);
      }
    }
    out.raw(isMap ? "}" : "]");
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
