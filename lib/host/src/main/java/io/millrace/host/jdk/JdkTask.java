package io.millrace.host.jdk;

import io.millrace.host.Tasks;
import java.io.IOException;
import java.nio.channels.Channel;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A thread that shields its file operations from interrupts.
///
/// If a thread is interrupted during a `FileChannel` operation, the JDK closes the channel for
/// every task that uses it. So file operations raise a shield. While it is up, [#cancel] only
/// records the request, and the task interrupts itself when it lowers the shield.
///
/// The shield goes DOWN → UP → DOWN, or UP → UP_CANCELLED → DOWN. The task makes these transitions
/// itself, except for UP → UP_CANCELLED. The canceller makes DOWN → INTERRUPTING → DOWN, and the
/// task waits for that to finish before it raises the shield.
final class JdkTask implements Tasks.Task {
  private static final ThreadLocal<@Nullable JdkTask> CURRENT = new ThreadLocal<>();

  private static final int DOWN = 0;
  private static final int UP = 1;
  private static final int UP_CANCELLED = 2;
  private static final int INTERRUPTING = 3;

  private final String name;
  private final Tasks.Body body;
  private final Thread thread;
  private final FailureHandler failureHandler;
  private final AtomicInteger shield = new AtomicInteger(DOWN);
  private final AtomicBoolean isClaimed = new AtomicBoolean();
  private volatile boolean cancelled;

  /// The socket to close if the task is cancelled while it sends a file with its shield up, or
  /// null.
  private volatile @Nullable Channel blocking;

  /// Whether the thread was interrupted already when it raised the shield. Used by that thread
  /// only.
  private boolean interruptedBefore;

  JdkTask(String name, Tasks.Body body, Thread.Builder threads, FailureHandler failureHandler) {
    this.name = name;
    this.body = body;
    this.failureHandler = failureHandler;
    this.thread = threads.unstarted(this::run);
  }

  /// Returns false if the system has no thread left. The body then never runs.
  boolean tryStart() {
    try {
      thread.start();
      return true;
    } catch (OutOfMemoryError e) {
      // A virtual thread is queued before its carrier is created, so another carrier may have taken
      // it.
      return !isClaimed.compareAndSet(false, true);
    }
  }

  private void run() {
    if (!isClaimed.compareAndSet(false, true)) {
      return;
    }
    CURRENT.set(this);
    try {
      body.run();
    } catch (InterruptedException | ClosedChannelException e) {
      if (!cancelled) {
        failureHandler.taskFailed(name, e);
      }
    } catch (IOException | RuntimeException | Error e) {
      failureHandler.taskFailed(name, e);
    }
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void cancel() {
    cancelled = true;
    while (true) {
      if (shield.compareAndSet(DOWN, INTERRUPTING)) {
        thread.interrupt();
        shield.set(DOWN);
        return;
      }
      if (shield.compareAndSet(UP, UP_CANCELLED)) {
        closeBlocking();
        return;
      }
      if (shield.get() == UP_CANCELLED) {
        return;
      }
      Thread.onSpinWait(); // another thread is cancelling
    }
  }

  @Override
  public void join() throws InterruptedException {
    thread.join();
  }

  @Override
  public boolean isDone() {
    return thread.getState() == Thread.State.TERMINATED;
  }

  /// Raises the shield of the calling thread until [#lower]. Returns the task to pass to that
  /// method, or null if the thread is not a task and so is never cancelled.
  static @Nullable JdkTask raise() {
    JdkTask task = CURRENT.get();
    if (task != null) {
      task.shield();
    }
    return task;
  }

  /// Like [#raise], for an operation that may also wait for the peer of `socket`. A cancel closes
  /// the socket.
  static @Nullable JdkTask raiseSending(Channel socket) {
    JdkTask task = CURRENT.get();
    if (task != null) {
      task.blocking = socket;
      task.shield();
      if (task.interruptedBefore) {
        task.closeBlocking();
      }
    }
    return task;
  }

  static void lower(@Nullable JdkTask task) {
    if (task != null) {
      task.unshield();
    }
  }

  private void shield() {
    while (!shield.compareAndSet(DOWN, UP)) {
      Thread.onSpinWait(); // a canceller is between its two steps
    }
    interruptedBefore = thread.isInterrupted() && Thread.interrupted();
  }

  private void unshield() {
    boolean interrupt = shield.getAndSet(DOWN) == UP_CANCELLED || interruptedBefore;
    blocking = null;
    if (interrupt) {
      thread.interrupt();
    }
  }

  private void closeBlocking() {
    Channel socket = blocking;
    if (socket == null) {
      return;
    }
    try {
      socket.close();
    } catch (IOException e) {
      // The socket cannot be used any more, even if closing it failed.
    }
  }
}
