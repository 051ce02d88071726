package io.millrace.coordinator;

import java.util.function.Supplier;

/// Runs computations that take too long for a command: other commands of the partition wait while
/// one is decided.
///
/// A command starts a computation in [Decision#changing]. The computation runs in a task of its own
/// without the lock of the shard, so it must be a pure function of immutable objects. Its result is
/// decided like a timer. By then the state may have changed, and the result may be stale. A failed
/// computation is retried, and dropped once the leadership has ended.
///
/// @param <R> the results, which are commands or map to commands
@FunctionalInterface
public interface Computations<R> {
  void start(Supplier<R> computation);
}
