package io.millrace.ops.record;

import io.millrace.protocol.TopicPartition;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.Payload;
import java.io.ByteArrayOutputStream;
import java.util.Base64;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// An offset in each partition of a topic, written as `0:17,1:4`. A reader passes it back to go on.
///
/// With some hundred partitions that would not fit into a URL, and the cursor is packed: `z`, and
/// varints in base64. They are the number of partitions, and for each the difference to the offset
/// before it. The lowest bit of a difference says that a count of skipped partitions follows.
public final class Cursor {
  private static final String PACKED = "z";

  /// Proxies and earlier versions take request lines of 8 KiB.
  private static final int MAX_PLAIN_CHARS = 7500;

  private Cursor() {}

  public static String format(Map<TopicPartition, Long> offsets) {
    SortedMap<TopicPartition, Long> sorted = new TreeMap<>(offsets);
    String plain =
        sorted.entrySet().stream()
            .map(each -> each.getKey().partition() + ":" + each.getValue())
            .collect(Collectors.joining(","));
    // In a URL, both separators take three characters.
    return plain.length() + 4 * sorted.size() <= MAX_PLAIN_CHARS ? plain : pack(sorted);
  }

  private static String pack(SortedMap<TopicPartition, Long> offsets) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    write(offsets.size(), out);
    int next = 0;
    long before = 0;
    for (Map.Entry<TopicPartition, Long> each : offsets.entrySet()) {
      int skipped = each.getKey().partition() - next;
      long difference = each.getValue() - before;
      write((difference << 1 ^ difference >> 63) << 1 | Integer.signum(skipped), out);
      if (skipped > 0) {
        write(skipped, out);
      }
      next += skipped + 1;
      before = each.getValue();
    }
    return PACKED + Base64.getUrlEncoder().withoutPadding().encodeToString(out.toByteArray());
  }

  private static void write(long number, ByteArrayOutputStream out) {
    long rest = number;
    for (; rest >>> 7 != 0; rest >>>= 7) {
      out.write((int) (rest & 0x7f) | 0x80);
    }
    out.write((int) rest);
  }

  /// Throws `IllegalArgumentException` if the text is no cursor.
  public static Map<TopicPartition, Long> parse(String topic, String text) {
    if (text.startsWith(PACKED)) {
      try {
        return unpack(topic, Base64.getUrlDecoder().decode(text.substring(PACKED.length())));
      } catch (IllegalArgumentException | ArithmeticException | Payload.Mismatch e) {
        throw new IllegalArgumentException("'" + Json.excerpt(text) + "' is not a whole cursor", e);
      }
    }
    Map<TopicPartition, Long> offsets = new TreeMap<>();
    for (String part : text.split(",", -1)) {
      if (!part.matches("\\d{1,9}:\\d{1,18}")) {
        throw new IllegalArgumentException(
            "'" + Json.excerpt(part) + "' is not a part of a cursor, such as 0:17");
      }
      int colon = part.indexOf(':');
      offsets.put(
          new TopicPartition(topic, Integer.parseInt(part.substring(0, colon))),
          Long.parseLong(part.substring(colon + 1)));
    }
    return offsets;
  }

  private static Map<TopicPartition, Long> unpack(String topic, byte[] bytes)
      throws Payload.Mismatch {
    Payload in = new Payload(bytes, bytes.length);
    Map<TopicPartition, Long> offsets = new TreeMap<>();
    long partition = -1;
    long offset = 0;
    for (long left = in.varint(); left != 0; left--) {
      long number = in.varint();
      offset += number >>> 2 ^ -(number >>> 1 & 1);
      long skipped = (number & 1) == 0 ? 0 : in.varint();
      partition += 1L + Math.toIntExact(skipped);
      if (offset < 0 || skipped < 0) {
        throw new Payload.Mismatch("has a negative number");
      }
      offsets.put(new TopicPartition(topic, Math.toIntExact(partition)), offset);
    }
    if (in.remaining() > 0) {
      throw new Payload.Mismatch("has bytes left");
    }
    return offsets;
  }
}
