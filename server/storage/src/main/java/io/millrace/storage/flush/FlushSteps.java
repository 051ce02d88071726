package io.millrace.storage.flush;

import io.millrace.storage.segment.LogSegments;
import java.util.Optional;

/// What the [Flusher] and the [SegmentForcer] do with a log, under its lock.
public interface FlushSteps {
  /// Continues after a round that had no space for this log.
  void resumeAfterRound(LogSegments segments);

  /// Continues after a force that this log has queued.
  void resumeAfterForce(LogSegments segments);

  /// Forces the bytes that the journal has not taken, unless they are durable or gone by now.
  void forceInstead(Flush dropped, LogSegments segments);

  /// Begins a force. Returns the files with data that is not durable in them; empty if there are
  /// none.
  Optional<Unflushed> beginForce(LogSegments segments);

  /// Ends a successful force: moves the flush point. Returns whether it has advanced.
  boolean endForce(Unflushed flushed);

  /// Whether the failure of a force is harmless, because the log no longer has the same segments.
  boolean isOutdated(Unflushed unflushed, LogSegments segments);
}
