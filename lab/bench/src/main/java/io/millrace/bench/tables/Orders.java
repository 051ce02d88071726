package io.millrace.bench.tables;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// Avro records of about 200 bytes in five fields, with the first ID of a registry.
final class Orders {
  static final String SCHEMA =
      """
      {"type":"record","name":"Order","fields":[{"name":"id","type":"long"},
      {"name":"customer","type":"string"},{"name":"total","type":"double"},
      {"name":"items","type":"int"},{"name":"note","type":"string"}]}
      """;

  private final SplittableRandom random = new SplittableRandom(1);
  private final String[] words =
      IntStream.range(0, 2_000)
          .mapToObj(_ -> Long.toString(random.nextLong(1L << 31, 1L << 35), 36) + " ")
          .toArray(String[]::new);
  private long id;

  byte[] next() {
    ByteArrayOutputStream out = new ByteArrayOutputStream(200);
    out.writeBytes(new byte[] {0, 0, 0, 0, 1});
    number(out, id++);
    text(out, "customer-" + random.nextInt(100_000));
    out.writeBytes(
        ByteBuffer.allocate(Double.BYTES)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putDouble(random.nextInt(100_000) / 100.0)
            .array());
    number(out, random.nextInt(10));
    StringBuilder note = new StringBuilder();
    while (note.length() < 162) {
      note.append(words[random.nextInt(words.length)]);
    }
    text(out, note.toString());
    return out.toByteArray();
  }

  private static void text(ByteArrayOutputStream out, String text) {
    number(out, text.length());
    out.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
  }

  private static void number(ByteArrayOutputStream out, long positive) {
    long rest = positive << 1;
    for (; rest > 0x7f; rest >>>= 7) {
      out.write((int) (rest & 0x7f) | 0x80);
    }
    out.write((int) rest);
  }
}
