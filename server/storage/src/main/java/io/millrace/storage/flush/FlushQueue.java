package io.millrace.storage.flush;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// The logs that wait for a flush, and the exclusive right to flush them, called the turn. One task
/// at a time has the turn: the task of the [Flusher], or a writer that found it idle.
final class FlushQueue {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition due = lock.newCondition();

  @GuardedBy("lock")
  private final List<FlushedLog> logs = new ArrayList<>();

  @GuardedBy("lock")
  private boolean isTurnTaken;

  @GuardedBy("lock")
  private boolean isFinished;

  /// Queues a log, unless the queue is finished.
  void put(FlushedLog log) {
    lock.lock();
    try {
      if (!isFinished) {
        logs.add(log);
        signalIfDue();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Waits for a log and for the turn. Returns false once the queue is finished and empty.
  boolean awaitTurn() throws InterruptedException {
    lock.lock();
    try {
      while (!isDue()) {
        due.await();
      }
      isTurnTaken = !logs.isEmpty();
      return isTurnTaken;
    } finally {
      lock.unlock();
    }
  }

  /// Takes the turn if the flusher is idle. Until [#endTurn], [#put] does not wake the flusher.
  boolean tryTakeTurn() {
    lock.lock();
    try {
      if (isTurnTaken || isFinished || !logs.isEmpty()) {
        return false;
      }
      isTurnTaken = true;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Takes the queued logs. The caller has the turn.
  List<FlushedLog> takeAll() {
    lock.lock();
    try {
      checkTurnTaken();
      List<FlushedLog> taken = List.copyOf(logs);
      logs.clear();
      return taken;
    } finally {
      lock.unlock();
    }
  }

  void endTurn() {
    lock.lock();
    try {
      checkTurnTaken();
      isTurnTaken = false;
      signalIfDue();
    } finally {
      lock.unlock();
    }
  }

  /// Two rounds at a time could report a later flush as durable before an earlier one.
  void checkTurnTaken() {
    lock.lock();
    try {
      if (!isTurnTaken) {
        throw new IllegalStateException("a flush round runs without the turn");
      }
    } finally {
      lock.unlock();
    }
  }

  /// Accepts no more logs. The queued ones can still be taken.
  void finish() {
    lock.lock();
    try {
      isFinished = true;
      signalIfDue();
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private boolean isDue() {
    return !isTurnTaken && (isFinished || !logs.isEmpty());
  }

  @GuardedBy("lock")
  private void signalIfDue() {
    if (isDue()) {
      due.signal();
    }
  }
}
