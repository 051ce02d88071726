package io.millrace.storage.checkpoint;

import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentState;

/// How far a log is on stable storage: up to `offset`, which was the end of `segment` when it had
/// this `state`.
public record FlushPoint(long offset, Segment segment, SegmentState state) {
  /// The end of a segment as it is now. Called under the lock of the log.
  public static FlushPoint atEndOf(Segment segment) {
    return new FlushPoint(segment.nextOffset(segment.end()), segment, segment.state());
  }

  /// The position in `segment` up to which it is on stable storage.
  public int position() {
    return state.sizeInBytes();
  }
}
