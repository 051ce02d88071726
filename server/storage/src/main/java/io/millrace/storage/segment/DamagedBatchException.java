package io.millrace.storage.segment;

import java.io.IOException;

/// A batch in a file differs from what was written. It is never sent to clients or replicas.
public final class DamagedBatchException extends IOException {
  private static final long serialVersionUID = 1L;

  private final long segmentOffset;

  public DamagedBatchException(Segment segment, int position) {
    super("the batch at position " + position + " of " + segment);
    this.segmentOffset = segment.baseOffset();
  }

  /// The base offset of the segment that has the batch.
  public long segmentOffset() {
    return segmentOffset;
  }
}
