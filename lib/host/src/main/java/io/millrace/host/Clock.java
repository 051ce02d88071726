package io.millrace.host;

import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/// The time source, and all waits with a timeout.
public interface Clock {
  /// Milliseconds since the Unix epoch. This clock may jump, so safety must not depend on it.
  long wallMs();

  /// Nanoseconds on a monotonic clock with an arbitrary origin. Only differences have a meaning.
  long nanos();

  /// Waits for `duration` to pass.
  void sleep(Duration duration) throws InterruptedException;

  /// Waits on `condition` until it is signalled or `deadline` passes. The caller holds `lock`, to
  /// which `condition` belongs, and checks its predicate in a loop, because the wait may end
  /// without a signal.
  ///
  /// Returns false if the deadline had passed when the wait ended.
  boolean await(Lock lock, Condition condition, Deadline deadline) throws InterruptedException;

  /// The deadline `duration` from now.
  default Deadline deadlineIn(Duration duration) {
    return Deadline.after(nanos(), duration);
  }

  /// Whether `deadline` has passed by now.
  default boolean isPast(Deadline deadline) {
    return deadline.hasPassed(nanos());
  }
}
