package io.millrace.storage.flush;

import io.millrace.storage.segment.LogSegments;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/// A log as the [Flusher] of its directory sees it.
public interface FlushedLog {
  /// Runs a step under the lock of the log. A round that goes as planned takes none.
  <T> T locked(BiFunction<FlushSteps, LogSegments, T> step);

  /// Notifies the log that its flush point has advanced. Called without its lock.
  void onFlushed(Wakeups wakeups);

  /// Like [#locked], without a result.
  default void change(BiConsumer<FlushSteps, LogSegments> step) {
    var _ =
        locked(
            (flush, segments) -> {
              step.accept(flush, segments);
              return true;
            });
  }
}
