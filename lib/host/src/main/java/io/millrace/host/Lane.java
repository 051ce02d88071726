package io.millrace.host;

import com.google.errorprone.annotations.CanIgnoreReturnValue;

/// A bounded place for work that blocks on a disk or computes for long. Virtual threads share a few
/// carrier threads, and are not preempted. So such work leaves its carrier, and waits only for
/// other work of its lane. A dedicated task runs the work itself, at once.
public interface Lane {
  /// Runs all work on the calling task.
  Lane INLINE =
      new Lane() {
        @Override
        public <T, E extends Exception> T run(Work<T, E> work) throws E {
          return work.run();
        }
      };

  /// Work that may run on another thread, so it must not need a lock that its caller holds.
  @FunctionalInterface
  interface Work<T, E extends Exception> {
    T run() throws E;
  }

  /// Returns the result of `work`. Like a file operation, it finishes even if its task is
  /// cancelled.
  @CanIgnoreReturnValue
  <T, E extends Exception> T run(Work<T, E> work) throws E;
}
