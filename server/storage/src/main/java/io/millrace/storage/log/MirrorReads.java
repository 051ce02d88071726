package io.millrace.storage.log;

import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.producer.ActiveProducer;
import io.millrace.storage.producer.ProducerStates;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.EndMarker;
import io.millrace.storage.segment.EndedTransaction;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Reads a log for the mirror of another cluster, which learns how transactions end only from their
/// markers. Where these do not tell, the batches of aborted transactions are replaced by empty
/// ones, and the markers that the store has lost are sent in place of the lost records.
public final class MirrorReads {
  private MirrorReads() {}

  /// Reads as [PartitionLog#read] does.
  public static Read<LogSlice> read(
      PartitionLog log, long offset, int maxBytes, long bound, boolean atLeastOneBatch)
      throws IOException {
    return log.read(offset, maxBytes, bound, atLeastOneBatch)
        .then(
            slice -> {
              RemoteLog remote = offset < log.logStartOffset() ? log.remote() : null;
              if (remote == null
                  || slice.sizeInBytes() == 0
                  || !remote.hasUnmarkedAborts(offset, slice.endOffset())) {
                return Read.ready(slice);
              }
              try (slice) {
                ByteBuffer all = ByteBuffer.allocate(slice.sizeInBytes());
                slice.file().read(all, slice.position());
                long end = slice.endOffset();
                return isHole(all.flip())
                    ? remote
                        .lostMarkers(offset, at -> producersAt(log, at))
                        .then(lost -> withMarkers(log, all, lost))
                    : log.abortedTransactions(offset, end)
                        .map(aborted -> without(aborted, all, end));
              }
            });
  }

  private static ProducerStates producersAt(PartitionLog log, long offset) throws IOException {
    return log.reshaping().replayProducersTo(Math.max(offset, log.logStartOffset()));
  }

  private static boolean isHole(ByteBuffer batches) {
    return BatchHeader.sizeInBytes(batches, 0) == batches.limit()
        && BatchHeader.recordCount(batches, 0) == 0
        && !BatchHeader.hasProducerId(batches, 0);
  }

  /// The markers have the outcomes that consumers of this log see.
  private static Read<LogSlice> withMarkers(
      PartitionLog log, ByteBuffer hole, List<EndedTransaction> lost) throws IOException {
    long from = BatchHeader.baseOffset(hole, 0);
    long last = BatchHeader.lastOffset(hole, 0);
    int epoch = BatchHeader.leaderEpoch(hole, 0);
    // In this order, a transaction that is aborted meanwhile does not look committed.
    Set<Long> open =
        log.activeProducers().stream()
            .map(ActiveProducer::transactionStartOffset)
            .collect(Collectors.toSet());
    long earliest = lost.stream().mapToLong(EndedTransaction::firstOffset).reduce(from, Math::min);
    return log.abortedTransactions(earliest, last + 1)
        .map(
            aborted -> {
              List<ByteBuffer> batches = new ArrayList<>();
              long next = from;
              for (EndedTransaction each : lost) {
                boolean isAborted =
                    each.isAborted()
                        || AbortedTransaction.anyContains(
                            aborted, each.producerId(), each.firstOffset());
                if (each.markerOffset() >= next
                    && each.markerOffset() <= last
                    && (isAborted || !open.contains(each.firstOffset()))) {
                  batches.add(
                      new EndMarker(each.producerId(), (short) 0, 0, !isAborted)
                          .toReplacement(each.markerOffset(), epoch));
                  next = each.markerOffset() + 1;
                }
              }
              if (next <= last) {
                batches.add(BatchHeader.empty(next, last, epoch));
              }
              ByteBuffer all =
                  ByteBuffer.allocate(batches.stream().mapToInt(ByteBuffer::remaining).sum());
              batches.forEach(all::put);
              return LogSlice.inMemory(all.flip(), last + 1, true);
            });
  }

  private static LogSlice without(List<AbortedTransaction> aborted, ByteBuffer all, long end) {
    ByteBuffer kept = ByteBuffer.allocate(all.capacity());
    BatchCursor batch = RecordBatches.over(all);
    while (batch.next()) {
      boolean isAborted =
          batch.isTransactional()
              && !batch.isControl()
              && AbortedTransaction.anyContains(aborted, batch.producerId(), batch.baseOffset());
      kept.put(
          isAborted
              ? BatchHeader.empty(
                  batch.baseOffset(), batch.lastOffset(), batch.partitionLeaderEpoch())
              : batch.slice());
    }
    return LogSlice.inMemory(kept.flip(), end, true);
  }
}
