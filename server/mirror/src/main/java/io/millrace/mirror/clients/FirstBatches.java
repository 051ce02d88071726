package io.millrace.mirror.clients;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Deadline;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.record.BatchCursor;
import java.util.LinkedHashMap;
import java.util.concurrent.locks.ReentrantLock;

/// Keeps a producer's later batches behind its first one. A source accepts any sequence number from
/// a producer that it does not know, and would then refuse the retry of the first batch.
final class FirstBatches {
  private static final int MAX_PRODUCERS = 50_000;

  private record Key(TopicPartition partition, long producerId, short epoch) {}

  private record First(int sequence, ForwardedBatch batch) {}

  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final LinkedHashMap<Key, First> firsts = new LinkedHashMap<>();

  /// Returns whether a batch may be sent. It waits if the first one is still under way.
  ///
  /// A producer that does not begin with 0 may have sent earlier batches to another leader. That
  /// batch is refused once, as the client retries it only after the earlier ones.
  boolean admits(BatchCursor header, ForwardedBatch batch, Deadline deadline)
      throws InterruptedException {
    if (!header.hasProducerId()
        || batch.copy().partition().log().knowsSequenceOf(header.producerId())) {
      return true;
    }
    Key key = new Key(batch.copy().name(), header.producerId(), header.producerEpoch());
    First first;
    lock.lock();
    try {
      first = firsts.get(key);
      if (first == null || header.baseSequence() <= first.sequence) {
        firsts.putLast(key, new First(header.baseSequence(), batch));
        if (firsts.size() > MAX_PRODUCERS) {
          firsts.pollFirstEntry();
        }
        return first != null || header.baseSequence() == 0;
      }
    } finally {
      lock.unlock();
    }
    return first.batch.awaitStored(deadline);
  }
}
