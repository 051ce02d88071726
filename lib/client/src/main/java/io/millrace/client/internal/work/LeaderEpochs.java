package io.millrace.client.internal.work;

import io.millrace.client.fetch.Chunk;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/// The leader epochs of the offsets read from a partition. They are committed with the offsets, so
/// that the next consumer can detect log truncation (KIP-320).
final class LeaderEpochs {
  private static final int UNKNOWN = -1;
  private static final int MAX_ENTRIES = 1000;

  /// The offsets at which the epoch changes. One task writes; any thread may read.
  private final ConcurrentSkipListMap<Long, Integer> starts = new ConcurrentSkipListMap<>();

  private int last = UNKNOWN;
  private int entries;

  /// Records the epoch of the record before the start offset.
  void begin(long offset, int epoch) {
    change(offset - 1, epoch);
  }

  void note(Chunk chunk) {
    long expected = chunk.from();
    BatchCursor batch = RecordBatches.over(chunk.bytes());
    while (batch.next()) {
      if (batch.partitionLeaderEpoch() != last) {
        // Offsets in a gap may belong to either epoch.
        change(expected, UNKNOWN);
        change(Math.max(expected, batch.baseOffset()), batch.partitionLeaderEpoch());
      }
      expected = batch.nextOffset();
    }
    if (expected < chunk.next()) {
      change(expected, UNKNOWN);
    }
  }

  private void change(long offset, int epoch) {
    last = epoch;
    if (starts.put(offset, epoch) == null && ++entries > MAX_ENTRIES) {
      starts.pollFirstEntry();
      entries--;
    }
  }

  /// Returns the epoch of the record before `offset`, or -1 if it is unknown.
  int before(long offset) {
    Map.Entry<Long, Integer> entry = starts.floorEntry(offset - 1);
    return entry == null ? UNKNOWN : entry.getValue();
  }
}
