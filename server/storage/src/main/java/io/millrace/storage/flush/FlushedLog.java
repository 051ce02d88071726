package io.millrace.storage.flush;

import java.io.IOException;
import java.util.Optional;

/// A log as the [Flusher] of its directory sees it. It reports the data to flush, and is notified
/// when that data is durable.
public interface FlushedLog {
  /// Returns the data to flush now; empty if there is none.
  ///
  /// @param inSegments whether data that is durable only in the journal must be flushed too
  Optional<Unflushed> beginFlush(boolean inSegments) throws IOException;

  /// Called when `flushed` is durable. The log notifies its waiters.
  ///
  /// @param inSegments true if the segments were forced, false if the data went to the journal
  void endFlush(Unflushed flushed, boolean inSegments);

  /// Called when the flush of `unflushed` has failed. Returns true if the failure is harmless,
  /// because one of the segments was deleted or truncated meanwhile. The current segments are then
  /// flushed next.
  boolean abandonFlush(Unflushed unflushed);
}
