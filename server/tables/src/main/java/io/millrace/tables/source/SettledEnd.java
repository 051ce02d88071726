package io.millrace.tables.source;

import io.millrace.protocol.record.BatchCursor;
import io.millrace.storage.segment.EndMarker;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// Finds how much of a mirrored partition a failover would keep. It drops the transactions that the
/// source has committed after its settled time, so a table must not have them yet.
public final class SettledEnd {
  /// A round needs to look no further than it converts.
  private static final long ENOUGH_BYTES = 256 << 20;

  private SettledEnd() {}

  /// Returns the last stable offset that the log had before its first unsettled commit.
  public static long find(CommittedBatches batches, long from, long end, long settledMs)
      throws IOException, InterruptedException {
    SequencedMap<Long, Long> firstOffsets = new LinkedHashMap<>();
    for (long bytes = 0; batches.next(); bytes += batches.batch().sizeInBytes()) {
      BatchCursor batch = batches.batch();
      long stable =
          firstOffsets.isEmpty() ? batch.baseOffset() : firstOffsets.firstEntry().getValue();
      EndMarker marker =
          batch.isControl() ? EndMarker.read(batch.buffer(), batch.position()) : null;
      if ((marker != null && marker.isCommit() && batch.maxTimestamp() > settledMs)
          || (bytes > ENOUGH_BYTES && stable > from)) {
        return stable;
      } else if (marker != null) {
        firstOffsets.remove(batch.producerId());
      } else if (batch.isTransactional()) {
        firstOffsets.putIfAbsent(batch.producerId(), batch.baseOffset());
      }
    }
    // The marker of an open one is beyond the end, and may be unsettled.
    return firstOffsets.isEmpty() ? end : firstOffsets.firstEntry().getValue();
  }
}
