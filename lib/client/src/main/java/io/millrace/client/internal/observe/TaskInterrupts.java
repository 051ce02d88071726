package io.millrace.client.internal.observe;

import io.millrace.host.Tasks;
import java.io.IOException;

/// Tells the client's cancellation of one of its tasks from an interrupt by application code. A
/// callback that catches an `InterruptedException` commonly sets the flag again, which would end
/// the task that has called it.
public final class TaskInterrupts {
  private static final ThreadLocal<TaskInterrupts> CURRENT = new ThreadLocal<>();

  private volatile boolean isCancelled;

  /// Runs the body of the task, on its own thread.
  public void run(Tasks.Body body) throws IOException, InterruptedException {
    CURRENT.set(this);
    try {
      body.run();
    } finally {
      CURRENT.remove();
    }
  }

  /// Returns a task whose cancellation this object learns of.
  public Tasks.Task track(Tasks.Task task) {
    return new Tasks.Task() {
      @Override
      public String name() {
        return task.name();
      }

      @Override
      public void cancel() {
        isCancelled = true;
        task.cancel();
      }

      @Override
      public void join() throws InterruptedException {
        task.join();
      }

      @Override
      public boolean isDone() {
        return task.isDone();
      }
    };
  }

  public boolean isCancelled() {
    return isCancelled;
  }

  /// Clears the interrupt flag of a client task that was not cancelled. Other threads keep theirs.
  static void clearUnlessCancelled() {
    TaskInterrupts task = CURRENT.get();
    // Clear before checking, so that a concurrent cancellation is not lost.
    if (task != null && Thread.interrupted() && task.isCancelled) {
      Thread.currentThread().interrupt();
    }
  }
}
