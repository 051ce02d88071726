package io.millrace.broker.api.record;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.replication.PartitionKey;
import io.millrace.storage.log.PartitionLog;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Remembers recently rejected batches of idempotent producers that will be retried, for example
/// because this broker does not lead the partition yet. The producer's next batch must not overtake
/// them. A log that knows the producer detects this by sequence number; this class covers new
/// producers.
///
/// Remembers at most [#MAX_PRODUCERS], and evicts the oldest first.
final class RejectedBatches {
  private static final int MAX_PRODUCERS = 10_000;

  /// Longer than the retry backoff of any client.
  private static final Duration KEPT = Duration.ofSeconds(10);

  /// The errors after which a client retries a batch, perhaps split into smaller ones.
  private static final Set<ErrorCode> SENT_AGAIN =
      Set.of(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          ErrorCode.UNKNOWN_TOPIC_ID,
          ErrorCode.NOT_LEADER_OR_FOLLOWER,
          ErrorCode.NOT_ENOUGH_REPLICAS,
          ErrorCode.KAFKA_STORAGE_ERROR,
          ErrorCode.MESSAGE_TOO_LARGE,
          ErrorCode.CORRUPT_MESSAGE);

  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();

  /// In order of rejection. Guarded by the lock.
  private final LinkedHashMap<Key, Refused> all = new LinkedHashMap<>();

  private volatile boolean isEmpty = true;

  private record Key(PartitionKey partition, long producerId) {}

  /// The first rejected batch of a producer.
  private record Refused(short epoch, int baseSequence, Deadline until) {}

  RejectedBatches(Clock clock) {
    this.clock = clock;
  }

  /// Remembers a rejected batch if its producer is idempotent and will retry after this error.
  void note(PartitionKey partition, @Nullable RecordData records, ErrorCode error) {
    if (SENT_AGAIN.contains(error) && records instanceof RecordData.Buffer(ByteBuffer batches)) {
      BatchCursor batch = RecordBatches.over(batches);
      if (batch.next() && isSequenced(batch)) {
        add(partition, batch);
      }
    }
  }

  /// Forgets the producer of a batch that the log has taken. If the topic is recreated, the
  /// producer is new again, and would be told to wait for a batch that it will never send again.
  void forget(PartitionKey partition, @Nullable RecordData records) {
    if (isEmpty || !(records instanceof RecordData.Buffer(ByteBuffer batches))) {
      return;
    }
    BatchCursor batch = RecordBatches.over(batches);
    if (batch.next() && isSequenced(batch)) {
      lock.lock();
      try {
        all.remove(new Key(partition, batch.producerId()));
        forgetOld();
      } finally {
        lock.unlock();
      }
    }
  }

  /// Transaction verification keeps transactional batches in order.
  private static boolean isSequenced(BatchCursor batch) {
    return batch.hasProducerId() && !batch.isTransactional();
  }

  private void add(PartitionKey partition, BatchCursor batch) {
    Key key = new Key(partition, batch.producerId());
    int sequence = batch.baseSequence();
    lock.lock();
    try {
      Refused known = all.get(key);
      // A later batch does not renew the wait, or one that the client has given up would hold back
      // all others for ever.
      if (known != null
          && known.epoch == batch.producerEpoch()
          && known.baseSequence < sequence
          && !clock.isPast(known.until)) {
        return;
      }
      all.putLast(key, new Refused(batch.producerEpoch(), sequence, clock.deadlineIn(KEPT)));
      if (all.size() > MAX_PRODUCERS) {
        all.pollFirstEntry();
      }
      isEmpty = false;
    } finally {
      lock.unlock();
    }
  }

  /// Whether the log does not know the batch's producer yet, and an earlier, rejected batch is
  /// still to be retried.
  boolean hasEarlier(PartitionKey partition, ByteBuffer batches, PartitionLog log) {
    if (isEmpty) {
      return false;
    }
    BatchCursor batch = RecordBatches.over(batches);
    return batch.next()
        && isSequenced(batch)
        && hasEarlier(partition, batch)
        && !log.knowsSequenceOf(batch.producerId());
  }

  private boolean hasEarlier(PartitionKey partition, BatchCursor batch) {
    lock.lock();
    try {
      forgetOld();
      Refused known = all.get(new Key(partition, batch.producerId()));
      return known != null
          && known.epoch == batch.producerEpoch()
          && known.baseSequence < batch.baseSequence();
    } finally {
      lock.unlock();
    }
  }

  private void forgetOld() {
    for (Map.Entry<Key, Refused> eldest = all.firstEntry();
        eldest != null && clock.isPast(eldest.getValue().until);
        eldest = all.firstEntry()) {
      all.pollFirstEntry();
    }
    isEmpty = all.isEmpty();
  }
}
