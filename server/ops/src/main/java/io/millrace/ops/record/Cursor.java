package io.millrace.ops.record;

import io.millrace.protocol.TopicPartition;
import io.millrace.schema.model.Json;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// An offset in each partition of a topic, written as `0:17,1:4`. A reader passes it back to go on.
public final class Cursor {
  private Cursor() {}

  public static String format(Map<TopicPartition, Long> offsets) {
    return new TreeMap<>(offsets)
        .entrySet().stream()
            .map(each -> each.getKey().partition() + ":" + each.getValue())
            .collect(Collectors.joining(","));
  }

  /// Throws `IllegalArgumentException` if the text is no cursor.
  public static Map<TopicPartition, Long> parse(String topic, String text) {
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
}
