package io.millrace.ops.record;

import io.millrace.client.Client;
import io.millrace.client.fetch.Offsets;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.Deadline;
import io.millrace.ops.offset.Partitions;
import io.millrace.protocol.TopicPartition;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds the newest record of a key, from the end backwards.
public final class NewestRecord {
  private static final long FIRST_WINDOW = 10_000;

  private NewestRecord() {}

  public static Optional<StoredRecord<byte[], byte[]>> find(
      Client client, String topic, String key) {
    byte[] wanted = key.getBytes(StandardCharsets.UTF_8);
    return find(client, topic, record -> Arrays.equals(record.key(), wanted), new AtomicLong());
  }

  /// Returns the newest matching record.
  ///
  /// @param searched counts the records that are read
  public static Optional<StoredRecord<byte[], byte[]>> find(
      Client client,
      String topic,
      Predicate<StoredRecord<byte[], byte[]>> wanted,
      AtomicLong searched) {
    List<TopicPartition> partitions = Partitions.of(client.describe(topic));
    Offsets offsets = client.offsets();
    Map<TopicPartition, Long> starts = offsets.start(partitions);
    Map<TopicPartition, Long> ends = offsets.end(partitions);
    for (long window = FIRST_WINDOW; !ends.isEmpty(); window *= 4) {
      Map<TopicPartition, Long> from = new TreeMap<>();
      for (var end : ends.entrySet()) {
        long start = starts.getOrDefault(end.getKey(), 0L);
        from.put(end.getKey(), Math.max(start, end.getValue() - window));
      }
      StoredRecord<byte[], byte[]> found = newest(client, from, ends, wanted, searched);
      if (found != null) {
        return Optional.of(found);
      }
      ends = from;
      ends.entrySet().removeIf(each -> each.getValue() <= starts.getOrDefault(each.getKey(), 0L));
    }
    return Optional.empty();
  }

  private static @Nullable StoredRecord<byte[], byte[]> newest(
      Client client,
      Map<TopicPartition, Long> from,
      Map<TopicPartition, Long> to,
      Predicate<StoredRecord<byte[], byte[]>> wanted,
      AtomicLong searched) {
    // Within a partition, the higher offset is newer, whatever the producers' clocks said.
    Map<Integer, StoredRecord<byte[], byte[]>> last = new TreeMap<>();
    try (RecordStream records = client.stream(from, to)) {
      StoredRecord<byte[], byte[]> record = records.next(Deadline.NEVER);
      while (record != null) {
        searched.incrementAndGet();
        if (wanted.test(record)) {
          last.put(record.partition(), record);
        }
        record = records.next(Deadline.NEVER);
      }
    }
    return last.values().stream().max(Comparator.comparingLong(StoredRecord::timeMs)).orElse(null);
  }
}
