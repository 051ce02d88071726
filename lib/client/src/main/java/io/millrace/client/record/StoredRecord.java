package io.millrace.client.record;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A record that was read.
///
/// @param leaderEpoch of the leader that took it, -1 if that is not known
/// @param timeMs milliseconds since 1970
/// @param key null if it has none
/// @param value null if it has none, which deletes the key from a compacted topic
public record StoredRecord<K, V>(
    String topic,
    int partition,
    long offset,
    int leaderEpoch,
    long timeMs,
    @Nullable K key,
    @Nullable V value,
    List<Header> headers) {
  public Instant time() {
    return Instant.ofEpochMilli(timeMs);
  }

  /// The text of the last header of this name; null if there is none.
  public @Nullable String header(String name) {
    String found = null;
    for (Header header : headers) {
      if (header.name().equals(name)) {
        found = header.text();
      }
    }
    return found;
  }

  /// Where it is: `topic-partition@offset`.
  public String place() {
    return topic + "-" + partition + "@" + offset;
  }
}
