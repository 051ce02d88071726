package io.millrace.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Tasks;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Lets several threads close the same object: the first does the work, and all return when it is
/// finished.
final class Closing {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition finished = lock.newCondition();

  @GuardedBy("lock")
  private boolean hasBegun;

  @GuardedBy("lock")
  private boolean isFinished;

  /// Ignores interrupts, because an interrupted application must still leave its group.
  ///
  /// @param mayWait false if the work waits for the calling thread; it then runs on its own task
  void close(Tasks tasks, boolean mayWait, Runnable work) {
    boolean isFirst;
    lock.lock();
    try {
      isFirst = !hasBegun;
      hasBegun = true;
      while (!isFirst && mayWait && !isFinished) {
        finished.awaitUninterruptibly();
      }
    } finally {
      lock.unlock();
    }
    if (isFirst && mayWait) {
      run(work);
    } else if (isFirst) {
      tasks.start("closing", () -> run(work));
    }
  }

  private void run(Runnable work) {
    boolean isInterrupted = Thread.interrupted();
    try {
      work.run();
    } finally {
      lock.lock();
      try {
        isFinished = true;
        finished.signalAll();
      } finally {
        lock.unlock();
      }
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
