package io.millrace.host.jdk;

import io.millrace.host.Lane;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// Hands the work of virtual threads to platform threads. That costs more than a read from the page
/// cache, so a lane does it only for some time after a slow call.
final class JdkLane implements Lane {
  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /// A slow call is remembered for this many times its duration. So slow calls hold the carriers
  /// for about a hundredth of the time.
  private static final int MEMORY_FACTOR = 100;

  private static final long MAX_MEMORY_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Executor threads;
  private final Semaphore places;
  private final boolean isAlwaysSlow;
  private final LongSupplier nanos;
  private final AtomicLong slowUntil;

  /// The JVM logs each failed start of a thread, so there is one a second at most.
  private volatile long nextAttempt;

  JdkLane(Executor threads, int width, boolean isAlwaysSlow, LongSupplier nanos) {
    this.threads = threads;
    this.places = new Semaphore(width, true);
    this.isAlwaysSlow = isAlwaysSlow;
    this.nanos = nanos;
    this.nextAttempt = nanos.getAsLong();
    this.slowUntil = new AtomicLong(nanos.getAsLong());
  }

  @Override
  public <T, E extends Exception> T run(Work<T, E> work) throws E {
    if (!Thread.currentThread().isVirtual()) {
      return work.run();
    }
    long now = nanos.getAsLong();
    if ((!isAlwaysSlow && now - slowUntil.get() >= 0) || now - nextAttempt < 0) {
      return measure(work);
    }
    places.acquireUninterruptibly();
    try {
      return handOver(work);
    } finally {
      places.release();
    }
  }

  private <T, E extends Exception> T measure(Work<T, E> work) throws E {
    long begin = nanos.getAsLong();
    try {
      return work.run();
    } finally {
      long end = nanos.getAsLong();
      if (end - begin >= SLOW_NANOS) {
        slowUntil.accumulateAndGet(
            end + Math.min(MEMORY_FACTOR * (end - begin), MAX_MEMORY_NANOS),
            (one, other) -> one - other > 0 ? one : other);
      }
    }
  }

  @SuppressWarnings("unchecked") // the work throws only E and unchecked exceptions
  private <T, E extends Exception> T handOver(Work<T, E> work) throws E {
    FutureTask<T> job = new FutureTask<>(() -> measure(work));
    try {
      threads.execute(job);
    } catch (RejectedExecutionException allAreBusy) {
      job.run();
    } catch (OutOfMemoryError noThreadLeft) {
      nextAttempt = nanos.getAsLong() + TimeUnit.SECONDS.toNanos(1);
      job.run();
    }
    boolean isInterrupted = false;
    try {
      while (true) {
        try {
          return job.get();
        } catch (InterruptedException e) {
          isInterrupted = true;
        }
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw (E) Objects.requireNonNull(e.getCause());
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
