package io.millrace.client;

import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.Failures;
import io.millrace.client.internal.observe.Observation;
import io.millrace.client.internal.produce.SerializedRecord;
import io.millrace.client.observe.Tracer;
import io.millrace.client.record.Format;
import io.millrace.client.record.Header;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.PartitionChooser;
import io.millrace.client.record.StoredRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.record.RecordHeader;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Serializes and deserializes a topic's records.
record Codec<K, V>(String topic, Format<K> keys, Format<V> values) {
  /// @param chooser null for the default partitioner
  SerializedRecord encode(
      NewRecord<K, V> record, @Nullable PartitionChooser<K, V> chooser, Observation observation) {
    K key = record.key();
    V value = record.value();
    byte[] keyBytes = key == null ? null : keys.encode(key);
    byte[] valueBytes = value == null ? null : values.encode(value);
    List<Header> headers = record.headers();
    Tracer.Span span = Tracer.Span.NONE;
    if (observation.tracer() != null) {
      List<Header> traced = new ArrayList<>(headers);
      span = observation.trace(tracer -> tracer.sending(topic, traced));
      headers = traced;
    }
    Instant time = record.time();
    Integer partition = record.partition();
    return new SerializedRecord(
        partition == null ? -1 : partition,
        keyBytes,
        valueBytes,
        headers(headers),
        time == null ? observation.clock().wallMs() : time.toEpochMilli(),
        chooser == null ? null : count -> chooser.partition(record, count),
        span);
  }

  private static List<RecordHeader> headers(List<Header> headers) {
    return headers.isEmpty()
        ? List.of()
        : headers.stream()
            .map(
                header ->
                    new RecordHeader(
                        header.name(),
                        header.value() == null ? null : ByteBuffer.wrap(header.value())))
            .toList();
  }

  /// Throws [ClientException.Unreadable] if a format rejects the bytes.
  StoredRecord<K, V> decode(StoredRecord<byte[], byte[]> raw) {
    byte[] key = raw.key();
    byte[] value = raw.value();
    try {
      return new StoredRecord<>(
          raw.topic(),
          raw.partition(),
          raw.offset(),
          raw.leaderEpoch(),
          raw.timeMs(),
          key == null ? null : keys.decode(key),
          value == null ? null : values.decode(value),
          raw.headers());
    } catch (RuntimeException e) {
      throw new ClientException.Unreadable(
          new TopicPartition(raw.topic(), raw.partition()),
          raw.offset(),
          raw.offset() + 1,
          "cannot be decoded with the topic's format: " + Failures.describe(e),
          e);
    }
  }
}
