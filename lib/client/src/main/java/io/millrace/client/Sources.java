package io.millrace.client;

import io.millrace.client.record.Format;
import io.millrace.client.record.StoredRecord;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The topics that a subscription reads, with their formats.
///
/// @param names empty if there is a pattern
record Sources<K, V>(
    List<String> names, @Nullable Pattern pattern, Function<String, Codec<K, V>> codecs) {
  static <K, V> Sources<K, V> named(String groupId, List<Codec<K, V>> topics) {
    if (topics.isEmpty()) {
      throw new IllegalArgumentException(
          "group '" + groupId + "' needs at least one topic to read");
    }
    Map<String, Codec<K, V>> byName = new TreeMap<>();
    for (Codec<K, V> codec : topics) {
      if (byName.put(codec.topic(), codec) != null) {
        throw new IllegalArgumentException("topic '" + codec.topic() + "' is named twice");
      }
    }
    return new Sources<>(
        List.copyOf(byName.keySet()), null, name -> Objects.requireNonNull(byName.get(name), name));
  }

  static <K, V> Sources<K, V> matching(Pattern pattern, Format<K> keys, Format<V> values) {
    return new Sources<>(List.of(), pattern, name -> new Codec<>(name, keys, values));
  }

  StoredRecord<K, V> decode(StoredRecord<byte[], byte[]> record) {
    return codecs.apply(record.topic()).decode(record);
  }
}
