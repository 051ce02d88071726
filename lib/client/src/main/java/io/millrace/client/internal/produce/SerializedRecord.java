package io.millrace.client.internal.produce;

import io.millrace.client.observe.Tracer;
import io.millrace.protocol.record.RecordHeader;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// A serialized record.
///
/// @param partition -1 to let the partitioner choose
/// @param partitioner maps the partition count to a partition; null for the default partitioner
/// @param span ended when the record is acknowledged or fails
@SuppressWarnings("ArrayRecordComponent") // records are never compared
public record SerializedRecord(
    int partition,
    byte @Nullable [] key,
    byte @Nullable [] value,
    List<RecordHeader> headers,
    long timeMs,
    @Nullable IntUnaryOperator partitioner,
    Tracer.Span span) {
  private static final int OVERHEAD = 24;

  public SerializedRecord(
      int partition,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<RecordHeader> headers,
      long timeMs) {
    this(partition, key, value, headers, timeMs, null, Tracer.Span.NONE);
  }

  /// Returns the approximate size in memory.
  int size() {
    int size = OVERHEAD + (key == null ? 0 : key.length) + (value == null ? 0 : value.length);
    for (RecordHeader header : headers) {
      size += header.key().length() + OVERHEAD;
      size += header.value() == null ? 0 : header.value().remaining();
    }
    return size;
  }
}
