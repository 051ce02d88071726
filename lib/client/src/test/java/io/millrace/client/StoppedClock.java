package io.millrace.client;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

/// A clock that moves only when the test sleeps.
public final class StoppedClock implements Clock {
  private long now;

  @Override
  public long wallMs() {
    return now / 1_000_000;
  }

  @Override
  public long nanos() {
    return now;
  }

  @Override
  public void sleep(Duration duration) {
    now += duration.toNanos();
  }

  @Override
  public boolean await(Lock lock, Condition condition, Deadline deadline) {
    throw new IllegalStateException("nobody else changes anything");
  }
}
