package io.millrace.client.record;

import io.millrace.protocol.QueueHeaders;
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
  /// Brokers refuse much earlier times, whose milliseconds look like seconds.
  private static final Instant FIRST_DELIVERY_TIME = Instant.parse("1974-01-01T00:00:00Z");

  private static final Instant LAST_DELIVERY_TIME = Instant.parse("9999-12-31T23:59:59.999Z");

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

  /// Returns a copy that share groups do not deliver before `due`. The time travels in the header
  /// `millrace.deliver.at`. Other readers, and Apache Kafka, deliver the record at once.
  ///
  /// @throws IllegalArgumentException if the time is after the year 9999
  public NewRecord<K, V> withDeliveryTime(Instant due) {
    if (due.isAfter(LAST_DELIVERY_TIME)) {
      throw new IllegalArgumentException("the delivery time " + due + " is after the year 9999");
    }
    // Rounds up, because a record must not be delivered early.
    Instant rounded =
        due.isBefore(FIRST_DELIVERY_TIME) ? FIRST_DELIVERY_TIME : due.plusNanos(999_999);
    List<Header> all = new ArrayList<>(headers);
    all.removeIf(header -> header.name().equals(QueueHeaders.DELIVER_AT));
    all.add(Header.of(QueueHeaders.DELIVER_AT, Long.toString(rounded.toEpochMilli())));
    return withHeaders(all);
  }
}
