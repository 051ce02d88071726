package io.millrace.host.jdk;

import io.millrace.host.Lane;
import io.millrace.host.Tasks;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Starts tasks on virtual and platform threads.
final class JdkTasks implements Tasks {
  /// An idle voter has about 55 threads of its own, and an election takes more.
  private static final int SPARE_THREADS = Math.max(0, ThreadLimit.OF_PROCESS - 80);

  private static final int MAX_BULK_THREADS = 128;
  private static final int SMALL_BYTES = 16 << 10;
  private static final int MEDIUM_BYTES = 128 << 10;

  /// The most that a huge computation takes outside the heap: the largest window of zstd.
  private static final int HUGE_BYTES = 128 << 20;

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long REMINDER_NANOS = TimeUnit.SECONDS.toNanos(30);

  private volatile long nextWarning = System.nanoTime();
  private final FailureHandler failureHandler;
  private final boolean areAllDedicated;

  /// The threads behind all lanes of the process. They start on demand, and end when idle.
  private static final class Bulk {
    static final Executor THREADS =
        new ThreadPoolExecutor(
            0,
            Math.clamp(
                Math.min(ThreadLimit.OF_PROCESS / 8, SPARE_THREADS / 4), 1, MAX_BULK_THREADS),
            30,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Thread.ofPlatform().daemon().name("bulk-", 0).factory());
    static final Lane SMALL = forProcessors(false);
    static final Lane MEDIUM = forProcessors(false);
    static final Lane LARGE = forProcessors(true);
    static final Lane HUGE =
        new JdkGate(
            Math.clamp(
                Runtime.getRuntime().maxMemory() / (2L * HUGE_BYTES),
                1,
                Runtime.getRuntime().availableProcessors()),
            false,
            forProcessors(true));

    private static Lane forProcessors(boolean isAlwaysSlow) {
      return new JdkLane(
          THREADS, Runtime.getRuntime().availableProcessors(), isAlwaysSlow, System::nanoTime);
    }
  }

  /// @param areAllDedicated whether to use no virtual threads at all
  JdkTasks(FailureHandler failureHandler, boolean areAllDedicated) {
    this.failureHandler = failureHandler;
    this.areAllDedicated = areAllDedicated;
  }

  FailureHandler failureHandler() {
    return failureHandler;
  }

  @Override
  public Task start(String name, Body body) {
    return startWhenPossible(areAllDedicated, name, body);
  }

  @Override
  public Task startDedicated(String name, Body body) {
    return startWhenPossible(true, name, body);
  }

  /// Near the thread limit a dedicated task becomes a virtual thread. That fails too if it needs a
  /// new carrier, and then the caller waits: it may be in the middle of a change.
  private Task startWhenPossible(boolean isDedicated, String name, Body body) {
    while (true) {
      boolean isShort = isDedicated && !areAllDedicated && ThreadLimit.isNear();
      if (isShort) {
        reportShortage(name);
      }
      Task task =
          isDedicated && !isShort ? tryStart(Thread.ofPlatform().daemon(), name, body) : null;
      task = task != null ? task : tryStart(Thread.ofVirtual(), name, body);
      if (task != null) {
        return task;
      }
      JdkTask caller = JdkTask.raise();
      LockSupport.parkNanos(RETRY_NANOS);
      JdkTask.lower(caller);
    }
  }

  @Override
  public Lane newLane(int width) {
    return new JdkLane(Bulk.THREADS, width, false, System::nanoTime);
  }

  @Override
  public Lane newGate(int width) {
    return new JdkGate(width, true, Lane.INLINE);
  }

  @Override
  public Lane computations(int bytes) {
    return bytes <= SMALL_BYTES ? Bulk.SMALL : bytes <= MEDIUM_BYTES ? Bulk.MEDIUM : Bulk.LARGE;
  }

  @Override
  public Lane hugeComputations() {
    return Bulk.HUGE;
  }

  @Override
  public int maxThreads() {
    return ThreadLimit.OF_PROCESS;
  }

  @Override
  public int spareThreads() {
    return SPARE_THREADS;
  }

  @Override
  public void compensateForBlocked(int count) {
    Carriers.setExtra(2 * count);
  }

  @Override
  public void giveWay() {
    if (Thread.currentThread().isVirtual()) {
      Turnstile.pass();
    }
  }

  @Override
  public void giveWayAsCostly() {
    if (Thread.currentThread().isVirtual()) {
      Turnstile.passAsCostly();
    }
  }

  @Override
  public int processors() {
    return Runtime.getRuntime().availableProcessors();
  }

  private @Nullable Task tryStart(Thread.Builder threads, String name, Body body) {
    JdkTask task = new JdkTask(name, body, threads.name(name), failureHandler);
    if (task.tryStart()) {
      return task;
    }
    reportShortage(name);
    return null;
  }

  private void reportShortage(String name) {
    if (System.nanoTime() - nextWarning >= 0) {
      nextWarning = System.nanoTime() + REMINDER_NANOS;
      failureHandler.shortage(
          "The system gives no thread for task '"
              + name
              + "', which shares one or waits. If this persists, raise the limit of threads (pids.max, TasksMax or ulimit -u)");
    }
  }
}
