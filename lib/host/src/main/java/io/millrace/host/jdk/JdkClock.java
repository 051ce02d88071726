package io.millrace.host.jdk;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/// The clocks of the operating system.
final class JdkClock implements Clock {
  private final Alarms alarms = new Alarms();

  @Override
  public long wallMs() {
    return System.currentTimeMillis();
  }

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    Thread.sleep(duration);
  }

  @Override
  @SuppressWarnings("WaitNotInLoop") // the caller loops
  public boolean await(Lock lock, Condition condition, Deadline deadline)
      throws InterruptedException {
    if (deadline.isNever()) {
      condition.await();
      return true;
    }
    long left = deadline.remainingNanos(System.nanoTime());
    if (left < Alarms.NEAR_NANOS || !Thread.currentThread().isVirtual()) {
      return condition.awaitNanos(left) > 0;
    }
    alarms.await(lock, condition, left);
    return !isPast(deadline);
  }
}
