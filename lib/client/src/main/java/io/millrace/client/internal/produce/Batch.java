package io.millrace.client.internal.produce;

import io.millrace.client.record.Receipt;
import io.millrace.host.Deadline;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.protocol.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A record batch for one partition. Records can be added while it is open; afterwards only its
/// producer id, epoch and sequence number can change. Guarded by its [PartitionQueue], and owned by
/// the sender while in flight.
final class Batch {
  static final int NO_SEQUENCE = -1;

  private final Compression compression;
  private final boolean isTransactional;
  private final List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
  private @Nullable RecordBatchBuilder builder;
  private @Nullable ByteBuffer bytes;

  final Deadline deadline;

  /// The buffer space that the batch uses.
  long memory;

  /// How many records the partition's queue has received before this batch's first.
  long position;

  /// The sequence number of the first record, once assigned.
  int sequence = NO_SEQUENCE;

  /// The order in which the partition's batches were last sent.
  long sendOrder;

  /// Whether a response was lost, so the batch may have been stored.
  boolean mayBeStored;

  Batch(Compression compression, boolean isTransactional, int expectedBytes, Deadline deadline) {
    this.compression = compression;
    this.isTransactional = isTransactional;
    this.deadline = deadline;
    this.builder = new RecordBatchBuilder(expectedBytes);
  }

  /// Whether records can be added. A sequence number closes the batch, because the next batch's
  /// sequence number follows this one's last record.
  boolean isOpen() {
    return builder != null && sequence == NO_SEQUENCE;
  }

  int size() {
    return builder != null ? builder.sizeInBytes() : bytes == null ? 0 : bytes.remaining();
  }

  int count() {
    return receipts.size();
  }

  void add(SerializedRecord record, CompletableFuture<Receipt> receipt) {
    if (builder == null) {
      throw new IllegalStateException("the batch is closed");
    }
    builder.append(record.timeMs(), wrap(record.key()), wrap(record.value()), record.headers());
    receipts.add(receipt);
    memory += record.size();
  }

  private static @Nullable ByteBuffer wrap(byte @Nullable [] content) {
    return content == null ? null : ByteBuffer.wrap(content);
  }

  /// Returns the encoded batch, with the id and epoch of `producer`.
  ByteBuffer bytes(ProducerId producer) {
    if (builder != null) {
      bytes =
          builder
              .compression(compression)
              .transactional(isTransactional)
              .producer(producer.id(), producer.epoch(), sequence)
              .build();
      builder = null;
      return bytes;
    }
    if (bytes == null) {
      throw new IllegalStateException("a batch without bytes");
    }
    BatchCursor batch = RecordBatches.over(bytes);
    batch.next();
    if (batch.producerId() != producer.id()
        || batch.producerEpoch() != producer.epoch()
        || batch.baseSequence() != sequence) {
      batch.setProducer(producer.id(), producer.epoch(), sequence);
    }
    return bytes;
  }

  /// Splits the batch into two halves that together cover the same sequence numbers.
  List<Batch> halves() {
    int half = count() / 2;
    Set<Integer> first = new HashSet<>();
    Set<Integer> second = new HashSet<>();
    for (int i = 0; i < count(); i++) {
      (i < half ? first : second).add(i);
    }
    Batch head = only(first);
    Batch tail = only(second);
    tail.memory = memory - head.memory;
    tail.position = position + half;
    head.mayBeStored = mayBeStored;
    tail.mayBeStored = mayBeStored;
    head.sequence = sequence;
    tail.sequence =
        sequence == NO_SEQUENCE ? NO_SEQUENCE : RecordBatches.incrementSequence(sequence, half);
    return List.of(head, tail);
  }

  /// Returns a batch with only the records at these indexes.
  Batch only(Set<Integer> wanted) {
    if (bytes == null) {
      throw new IllegalStateException("the batch was never sent");
    }
    Batch result = new Batch(compression, isTransactional, size(), deadline);
    RecordBatchBuilder target = new RecordBatchBuilder(size());
    result.builder = target;
    result.position = position;
    BatchCursor batch = RecordBatches.over(bytes);
    batch.next();
    try (RecordCursor records = batch.records(DecompressionLimit.UNLIMITED)) {
      while (records.next()) {
        if (wanted.contains(records.index())) {
          List<RecordHeader> headers = new ArrayList<>();
          while (records.nextHeader()) {
            headers.add(new RecordHeader(records.headerKey(), copy(records.headerValue())));
          }
          target.append(records.timestamp(), records.key(), records.value(), headers);
          result.receipts.add(receipts.get(records.index()));
        }
      }
    }
    result.memory = memory * wanted.size() / Math.max(1, count());
    return result;
  }

  private static @Nullable ByteBuffer copy(@Nullable ByteBuffer source) {
    return source == null ? null : ByteBuffer.allocate(source.remaining()).put(source).flip();
  }

  /// Returns the records' futures.
  List<CompletableFuture<Receipt>> receipts() {
    return receipts;
  }

  /// Returns the future of the record at this index.
  CompletableFuture<Receipt> receipt(int index) {
    return receipts.get(index);
  }

  /// Completes the records' futures with their offsets.
  ///
  /// @param baseOffset -1 if unknown
  void complete(TopicPartition partition, long baseOffset) {
    for (int i = 0; i < receipts.size(); i++) {
      long offset = baseOffset < 0 ? -1 : baseOffset + i;
      receipts.get(i).complete(new Receipt(partition.topic(), partition.partition(), offset));
    }
  }

  void fail(RuntimeException reason) {
    receipts.forEach(receipt -> receipt.completeExceptionally(reason));
  }
}
