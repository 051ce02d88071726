package io.millrace.mirror.copy;

import io.millrace.mirror.remote.LogQueries;
import io.millrace.protocol.message.ProbeMirrorResponse.ProbedPartition;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.segment.EndMarker;
import io.millrace.storage.segment.LogSlice;
import io.millrace.storage.segment.TimestampAndOffset;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Finds where a failover cuts a log, so that it keeps exactly the transactions that were committed
/// up to a time.
///
/// In Millrace all markers of a transaction have the time of its decision. The cut is the first
/// commit after that time. A commit that counts may follow it, and is written again. If records of
/// such a transaction follow it too, the clocks of the coordinators differ, and an earlier time is
/// needed. Each instance is used once.
public final class TransactionCut {
  private static final int READ_BYTES = 1 << 20;

  /// No settled commit follows a marker that is so much later than the cut.
  private static final long HORIZON_MS = 90_000;

  private final long settledMs;

  /// The producers that have records after the cut, in a transaction that is still open.
  private final Set<Long> writing = new HashSet<>();

  private final Set<Long> ended = new HashSet<>();
  private final List<Long> commits = new ArrayList<>();
  private long cut = -1;
  private long firstMs;
  private long lastMs;
  private long wholeMs;
  private boolean isDecided;

  TransactionCut(long settledMs) {
    this.settledMs = settledMs;
    this.wholeMs = settledMs;
  }

  /// Adds the cut to the probe of a log to which nothing is appended.
  public static ProbedPartition find(PartitionLog log, ProbedPartition probe, long settledMs)
      throws IOException {
    TransactionCut cut = new TransactionCut(settledMs);
    long end = probe.endOffset();
    long offset =
        probe.hasTransactions()
            ? log.offsetForTimestamp(settledMs + 1, end)
                .orThrow()
                .map(TimestampAndOffset::offset)
                .orElse(end)
            : end;
    while (offset < end && !cut.isDecided) {
      try (LogSlice slice = log.read(offset, READ_BYTES, end, true).orThrow()) {
        offset = slice.sizeInBytes() == 0 ? end : offset;
        for (BatchCursor batch = RecordBatches.over(LogQueries.bytes(slice));
            batch.next();
            offset = batch.nextOffset()) {
          cut.add(batch);
        }
      }
    }
    return cut.addTo(probe);
  }

  void add(BatchCursor batch) {
    EndMarker marker = batch.isControl() ? EndMarker.read(batch.buffer(), batch.position()) : null;
    boolean isCommit = marker != null && marker.isCommit();
    if (cut < 0 && isCommit && batch.maxTimestamp() > settledMs) {
      cut = batch.baseOffset();
      firstMs = batch.maxTimestamp();
    }
    if (cut < 0) {
      return;
    }

    if (marker == null) {
      if (batch.isTransactional()) {
        writing.add(batch.producerId());
      }
      return;
    }
    lastMs = Math.max(lastMs, batch.maxTimestamp());
    isDecided |= batch.maxTimestamp() > firstMs + HORIZON_MS;
    boolean losesRecords = writing.remove(batch.producerId());
    boolean isFirst = ended.add(batch.producerId());
    if (isCommit && batch.maxTimestamp() <= settledMs) {
      if (losesRecords) {
        wholeMs = Math.min(wholeMs, batch.maxTimestamp() - 1);
      } else if (isFirst) {
        commits.add(batch.producerId());
      }
    }
  }

  ProbedPartition addTo(ProbedPartition probe) {
    return probe.toBuilder()
        .cut(cut < 0 ? probe.endOffset() : cut)
        .cutMs(lastMs - firstMs)
        .wholeMs(wholeMs)
        .commits(commits)
        .build();
  }
}
