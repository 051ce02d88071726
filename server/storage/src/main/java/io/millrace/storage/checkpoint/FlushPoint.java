package io.millrace.storage.checkpoint;

import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentState;

/// The point up to which a log is on stable storage: `offset`, which was the end of `segment` when
/// it had this `state`.
public record FlushPoint(long offset, Segment segment, SegmentState state) {
  /// Returns the current end of a segment. Called under the log's lock.
  public static FlushPoint atEndOf(Segment segment) {
    return new FlushPoint(segment.nextOffset(segment.end()), segment, segment.state());
  }

  /// The position in `segment` up to which it is on stable storage.
  public int position() {
    return state.sizeInBytes();
  }

  /// The beginning of a segment comes after the end of the one before it, although both have the
  /// same offset.
  public boolean isAfter(FlushPoint other) {
    return offset > other.offset
        || (offset == other.offset && segment.baseOffset() > other.segment.baseOffset());
  }
}
