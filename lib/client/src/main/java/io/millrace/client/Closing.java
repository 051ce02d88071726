package io.millrace.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Tasks;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// The end of something that several threads may close: the first one does the work, and all of
/// them return when it is finished.
final class Closing {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition finished = lock.newCondition();

  @GuardedBy("lock")
  private boolean hasBegun;

  @GuardedBy("lock")
  private boolean isFinished;

  /// An interrupt does not cut it short: an interrupted program has to leave its group too.
  ///
  /// @param mayWait false on a thread that the work waits for. It then runs on a task of its own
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
