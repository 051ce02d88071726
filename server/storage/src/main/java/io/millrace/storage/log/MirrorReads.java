package io.millrace.storage.log;

import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// Reads a log for the mirror of another cluster, which learns how transactions end only from their
/// markers. Where these do not tell, the batches of aborted transactions are replaced by empty
/// ones.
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
                return log.abortedTransactions(offset, slice.endOffset())
                    .map(aborted -> without(aborted, slice));
              }
            });
  }

  private static LogSlice without(List<AbortedTransaction> aborted, LogSlice slice)
      throws IOException {
    ByteBuffer all = ByteBuffer.allocate(slice.sizeInBytes());
    slice.file().read(all, slice.position());
    ByteBuffer kept = ByteBuffer.allocate(all.capacity());
    BatchCursor batch = RecordBatches.over(all.flip());
    while (batch.next()) {
      boolean isAborted =
          batch.isTransactional()
              && !batch.isControl()
              && aborted.stream()
                  .anyMatch(
                      each ->
                          each.producerId() == batch.producerId()
                              && each.firstOffset() <= batch.lastOffset()
                              && batch.baseOffset() <= each.lastOffset());
      kept.put(
          isAborted
              ? BatchHeader.empty(
                  batch.baseOffset(), batch.lastOffset(), batch.partitionLeaderEpoch())
              : batch.slice());
    }
    return LogSlice.inMemory(kept.flip(), slice.endOffset(), true);
  }
}
