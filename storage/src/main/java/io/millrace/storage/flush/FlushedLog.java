package io.millrace.storage.flush;

import java.io.IOException;
import java.util.Optional;

/// A log as the [Flusher] of its directory sees it. It says what has to become durable, and is told
/// when that is done.
public interface FlushedLog {
  /// What has to become durable now; empty if nothing has.
  ///
  /// @param inSegments whether what only the journal has is not durable enough
  Optional<Unflushed> beginFlush(boolean inSegments) throws IOException;

  /// Called when `flushed` is durable. The log tells whoever waits for that.
  ///
  /// @param inSegments whether its segments were forced; else the journal has it
  void endFlush(Unflushed flushed, boolean inSegments);

  /// Called when the flush of `unflushed` has failed. Returns true if that does no harm, because
  /// one of the segments was deleted or truncated meanwhile. Then what is there now is flushed
  /// next.
  boolean abandonFlush(Unflushed unflushed);
}
