package io.millrace.host;

import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Signals a background task to stop. The task waits on the signal between rounds of work, so it
/// stops promptly without being interrupted mid-round:
///
/// ```java
/// while (!stop.await(interval)) {
///   doOneRound();
/// }
/// ```
public final class StopSignal {
  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition given = lock.newCondition();

  /// Written under the lock.
  private volatile boolean isGiven;

  public StopSignal(Clock clock) {
    this.clock = clock;
  }

  /// Raises the signal permanently.
  public void give() {
    lock.lock();
    try {
      isGiven = true;
      given.signalAll();
    } finally {
      lock.unlock();
    }
  }

  public boolean isGiven() {
    return isGiven;
  }

  /// Waits up to `limit` for the signal. Returns whether it was raised.
  public boolean await(Duration limit) throws InterruptedException {
    return await(clock.deadlineIn(limit));
  }

  /// Waits for the signal until `deadline`. Returns whether it was raised.
  public boolean await(Deadline deadline) throws InterruptedException {
    lock.lock();
    try {
      while (!isGiven && !clock.isPast(deadline)) {
        clock.await(lock, given, deadline);
      }
      return isGiven;
    } finally {
      lock.unlock();
    }
  }
}
