package io.millrace.mirror.copy;

import io.millrace.mirror.remote.BatchComparison;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Finds the open transactions of a copy whose markers compaction at the source may have removed.
/// That happens no sooner than `delete.retention.ms` after the last of their records is gone.
///
/// What it remembers only saves requests: a new instance doubts every transaction. Not thread-safe.
final class MarkerWatch {
  /// The source's `delete.retention.ms` may have been lower than this cluster has seen it.
  private static final long MAX_TRUST_MS = 30_000;

  /// Until when the source surely keeps the marker of a producer's open transaction.
  private final Map<Long, Long> keptUntilNanos = new HashMap<>();

  /// Notes batches that the source has just delivered.
  void noteCopied(ByteBuffer batches, long now, long deleteRetentionMs) {
    long until = now + TimeUnit.MILLISECONDS.toNanos(Math.min(deleteRetentionMs / 2, MAX_TRUST_MS));
    for (BatchCursor batch = RecordBatches.over(batches); batch.next(); ) {
      if (batch.isControl()) {
        keptUntilNanos.remove(batch.producerId());
      } else if (batch.isTransactional() && batch.recordCount() > 0) {
        keptUntilNanos.put(batch.producerId(), until);
      }
    }
  }

  void forget() {
    keptUntilNanos.clear();
  }

  /// Whether the marker of a producer's open transaction may be missing from the batches that
  /// continue the log at `end`.
  boolean mayLackMarker(long producerId, ByteBuffer batches, long end, long now) {
    if (keptUntilNanos.getOrDefault(producerId, now) - now > 0) {
      return false;
    }
    boolean hasGap = false;
    long next = end;
    for (BatchCursor batch = RecordBatches.over(batches); batch.next(); next = batch.nextOffset()) {
      hasGap |= batch.baseOffset() > next || batch.recordCount() == 0;
      if (batch.producerId() == producerId && batch.recordCount() > 0) {
        // Even the abort of a later transaction hides only records that the source has removed.
        return hasGap && !BatchComparison.isAbort(batch);
      }
    }
    return hasGap;
  }
}
