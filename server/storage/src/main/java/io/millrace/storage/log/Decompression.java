package io.millrace.storage.log;

import io.millrace.host.Lane;
import io.millrace.host.Tasks;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.Compression;

/// Chooses where the records of a batch are read.
public final class Decompression {
  private Decompression() {}

  /// Only compressed records can take long.
  public static Lane laneOf(BatchCursor batch, Tasks tasks) {
    return batch.compression() == Compression.NONE
        ? Lane.INLINE
        : tasks.computations(batch.sizeInBytes());
  }
}
