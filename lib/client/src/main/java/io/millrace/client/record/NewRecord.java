package io.millrace.client.record;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A record to send. Key and value may be null. A null value is a tombstone, which deletes the key
/// from a compacted topic.
///
/// @param partition the target partition; null to leave the choice to the partitioner
/// @param time the timestamp; null for the current time
public record NewRecord<K, V>(
    @Nullable K key,
    @Nullable V value,
    List<Header> headers,
    @Nullable Integer partition,
    @Nullable Instant time) {
  public static <K, V> NewRecord<K, V> of(@Nullable K key, @Nullable V value) {
    return new NewRecord<>(key, value, List.of(), null, null);
  }

  public NewRecord<K, V> withHeader(String name, String text) {
    return withHeader(Header.of(name, text));
  }

  public NewRecord<K, V> withHeader(Header header) {
    List<Header> all = new ArrayList<>(headers);
    all.add(header);
    return withHeaders(all);
  }

  /// Returns a copy with all headers replaced.
  public NewRecord<K, V> withHeaders(List<Header> all) {
    return new NewRecord<>(key, value, List.copyOf(all), partition, time);
  }

  public NewRecord<K, V> withPartition(int index) {
    return new NewRecord<>(key, value, headers, index, time);
  }

  public NewRecord<K, V> withTime(Instant instant) {
    return new NewRecord<>(key, value, headers, partition, instant);
  }
}
