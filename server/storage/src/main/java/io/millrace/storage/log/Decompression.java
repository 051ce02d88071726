package io.millrace.storage.log;

import io.millrace.host.Lane;
import io.millrace.host.Tasks;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.Compression;

/// Chooses where the records of a batch are read.
public final class Decompression {
  private static final int USUAL_OUTPUT_BYTES = 4 << 20;

  private Decompression() {}

  /// Whether the records belong in [Tasks#hugeComputations].
  public static boolean isHuge(BatchCursor batch) {
    return batch.maxZstdOutputBytes() > USUAL_OUTPUT_BYTES;
  }

  /// Only compressed records can take long, or much memory.
  public static Lane laneOf(BatchCursor batch, Tasks tasks) {
    if (batch.compression() == Compression.NONE) {
      return Lane.INLINE;
    }
    return isHuge(batch) ? tasks.hugeComputations() : tasks.computations(batch.sizeInBytes());
  }
}
