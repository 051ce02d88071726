package io.millrace.interop;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.types.ArrayOf;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.CompactArrayOf;
import org.apache.kafka.common.protocol.types.NullableSchema;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;

/// Requests that are valid by Kafka's own schemas, but extreme in the size, number or nesting of
/// their contents.
///
/// A message gets a byte budget. Each struct gives nearly all of it to one field, and each array
/// divides it among few, many or the maximum number of elements.
public final class ExtremeMessages {
  /// Names of topics, groups and resources; recreated for each run, and not used by other clients.
  private static final List<String> NAMES = List.of("extreme-a", "extreme-b", "extreme-c", "1", "");

  private static final int LONGEST_STRING = Short.MAX_VALUE;
  private static final int MAX_ELEMENTS = 2_000_000;
  private static final long[] NUMBERS = {
    0,
    1,
    -1,
    2,
    3,
    100,
    30_000,
    Short.MAX_VALUE,
    Integer.MAX_VALUE,
    Integer.MIN_VALUE,
    Long.MAX_VALUE
  };

  private final SplittableRandom random;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private ExtremeMessages(SplittableRandom random) {
    this.random = random;
  }

  /// A whole frame, with its length and header.
  public static byte[] request(
      SplittableRandom random, ApiMessageType api, short version, int correlationId, int bytes) {
    var message = new ExtremeMessages(random);
    message.number(0, Integer.BYTES);
    message.number(api.apiKey(), Short.BYTES);
    message.number(version, Short.BYTES);
    message.number(correlationId, Integer.BYTES);
    if (api.requestHeaderVersion(version) > 0) {
      message.number(-1, Short.BYTES);
    }
    if (api.requestHeaderVersion(version) > 1) {
      message.out.write(0);
    }
    message.struct(api.requestSchemas()[version], bytes);
    byte[] frame = message.out.toByteArray();
    ByteBuffer.wrap(frame).putInt(frame.length - Integer.BYTES);
    return frame;
  }

  private void struct(Schema schema, int bytes) {
    BoundField[] fields = schema.fields();
    int[] variable =
        IntStream.range(0, fields.length).filter(i -> isVariable(fields[i].def.type)).toArray();
    int favourite = variable.length == 0 ? -1 : variable[random.nextInt(variable.length)];
    for (int i = 0; i < fields.length; i++) {
      value(fields[i].def.type, i == favourite ? bytes : Math.min(bytes, random.nextInt(1, 40)));
    }
  }

  private static boolean isVariable(Type type) {
    return type.isArray()
        || type instanceof Schema
        || type instanceof NullableSchema
        || type.toString().contains("STRING")
        || type.toString().contains("BYTES")
        || type.toString().contains("RECORDS");
  }

  private void value(Type type, int bytes) {
    switch (type) {
      case TaggedFields _ -> taggedFields(bytes);
      case NullableSchema schema -> {
        out.write(1);
        struct(schema, bytes);
      }
      case Schema schema -> struct(schema, bytes);
      case ArrayOf _, CompactArrayOf _ -> array(type, bytes);
      default -> scalar(type.toString(), bytes);
    }
  }

  private void array(Type type, int bytes) {
    Type element = type.arrayElementType().orElseThrow();
    int most = Math.min(MAX_ELEMENTS, Math.max(1, bytes / smallest(element)));
    int count =
        switch (random.nextInt(5)) {
          case 0 -> 1;
          case 1 -> Math.min(most, random.nextInt(1, 50));
          case 2 -> Math.min(most, (int) Math.sqrt(bytes));
          default -> most;
        };
    length(count, type instanceof CompactArrayOf, Integer.BYTES);
    for (int i = 0; i < count; i++) {
      value(element, bytes / count);
    }
  }

  private static int smallest(Type type) {
    if (type instanceof Schema schema) {
      return Arrays.stream(schema.fields()).mapToInt(field -> smallest(field.def.type)).sum();
    }
    return switch (type.toString()) {
      case "INT64", "FLOAT64" -> Long.BYTES;
      case "UUID" -> 2 * Long.BYTES;
      case "INT32", "UINT32" -> Integer.BYTES;
      case "INT16", "UINT16", "STRING" -> Short.BYTES;
      default -> 1;
    };
  }

  private void scalar(String type, int bytes) {
    boolean isCompact = type.startsWith("COMPACT");
    switch (type) {
      case "BOOLEAN" -> out.write(random.nextInt(2));
      case "INT8" -> number(anyNumber(), Byte.BYTES);
      case "INT16", "UINT16" -> number(anyNumber(), Short.BYTES);
      case "INT32", "UINT32" -> number(anyNumber(), Integer.BYTES);
      case "INT64", "FLOAT64" -> number(anyNumber(), Long.BYTES);
      case "UUID" -> {
        number(random.nextLong(), Long.BYTES);
        number(random.nextLong(), Long.BYTES);
      }
      default -> {
        boolean isString = type.contains("STRING");
        byte[] content = isString ? text(bytes) : new byte[random.nextInt(bytes + 1)];
        length(content.length, isCompact, isString ? Short.BYTES : Integer.BYTES);
        out.writeBytes(content);
      }
    }
  }

  private long anyNumber() {
    return random.nextInt(4) == 0 ? random.nextLong() : NUMBERS[random.nextInt(NUMBERS.length)];
  }

  private byte[] text(int bytes) {
    if (bytes < 40) {
      String name = random.nextInt(3) == 0 ? Long.toString(random.nextLong(), 36) : name();
      return name.getBytes(StandardCharsets.US_ASCII);
    }
    byte[] text = new byte[Math.min(LONGEST_STRING, random.nextInt(1, bytes + 1))];
    Arrays.fill(text, (byte) ('a' + random.nextInt(26)));
    return text;
  }

  private String name() {
    return NAMES.get(random.nextInt(NAMES.size()));
  }

  /// Tags that no schema knows.
  private void taggedFields(int bytes) {
    int count = random.nextInt(20) == 0 ? random.nextInt(Math.max(1, bytes / 6) + 1) : 0;
    varint(count);
    for (int i = 0; i < count; i++) {
      varint(1000 + i);
      varint(0);
    }
  }

  private void length(int length, boolean isCompact, int bytes) {
    if (!isCompact) {
      number(length, bytes);
      return;
    }
    varint(length + 1);
  }

  private void varint(int value) {
    int rest = value;
    while (rest > 127) {
      out.write((rest & 127) | 128);
      rest >>>= 7;
    }
    out.write(rest);
  }

  private void number(long value, int bytes) {
    for (int i = bytes - 1; i >= 0; i--) {
      out.write((int) (value >>> (8 * i)));
    }
  }
}
