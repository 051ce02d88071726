package io.millrace.client.internal.queue;

import io.millrace.client.record.StoredRecord;
import org.jspecify.annotations.Nullable;

/// An acquired record, or a range of acquired offsets without readable records. The fields that
/// change are guarded by the lock of [Dispatcher].
public final class Held {
  final QueuePartition partition;
  public final long first;
  public final long last;
  public final @Nullable StoredRecord<byte[], byte[]> record;
  public int deliveryCount;

  /// Identifies the request that took or renewed the lock. The locks of one request end together.
  long lease;

  long lockedNanos;

  /// Null until the handler has returned.
  public @Nullable AcknowledgeType outcome;

  boolean isStarted;

  /// Whether the lock may have ended. A broker refuses all acknowledgements of a partition if one
  /// is invalid, so this one is sent only with those of its own lease.
  boolean isSuspect;

  boolean isRenewable = true;

  private Held(
      QueuePartition partition,
      long first,
      long last,
      @Nullable StoredRecord<byte[], byte[]> record) {
    this.partition = partition;
    this.first = first;
    this.last = last;
    this.record = record;
  }

  static Held of(QueuePartition partition, StoredRecord<byte[], byte[]> record, int deliveryCount) {
    Held held = new Held(partition, record.offset(), record.offset(), record);
    held.deliveryCount = deliveryCount;
    return held;
  }

  /// Returns offsets that no handler gets.
  static Held without(QueuePartition partition, long first, long last, AcknowledgeType outcome) {
    Held held = new Held(partition, first, last, null);
    held.outcome = outcome;
    return held;
  }

  /// Whether the record waits for a handler.
  boolean isWaiting() {
    return !isStarted && outcome == null;
  }

  /// The size of the record's key and value.
  long bytes() {
    return record == null ? 0 : length(record.key()) + length(record.value());
  }

  private static long length(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }
}
