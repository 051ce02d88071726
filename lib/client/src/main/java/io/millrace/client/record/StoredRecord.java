package io.millrace.client.record;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A record read from a topic.
///
/// @param leaderEpoch the epoch of the leader that appended it; -1 if unknown
/// @param timeMs the timestamp in epoch milliseconds
/// @param key null if the record has no key
/// @param value null for a tombstone, which deletes the key from a compacted topic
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

  /// Returns the value of the last header with this name as a string, or null if there is none.
  public @Nullable String header(String name) {
    String found = null;
    for (Header header : headers) {
      if (header.name().equals(name)) {
        found = header.text();
      }
    }
    return found;
  }

  /// Returns the record's location as `topic-partition@offset`.
  public String place() {
    return topic + "-" + partition + "@" + offset;
  }
}
