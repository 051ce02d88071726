package io.millrace.storage.flush;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.storage.checkpoint.FlushPoint;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The open [Round], to which appends add their bytes, and the exclusive right to run a round,
/// called the turn. One task at a time has the turn: that of the [Flusher], or a writer that found
/// it idle.
final class FlushQueue {
  /// A round of this size starts although its writers have more to add, so that the disk works
  /// meanwhile.
  private static final int WORTHWHILE_BYTES = 512 << 10;

  private final Supplier<JournalFrame> frames;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition due = lock.newCondition();

  /// Null until the first append, so that an idle directory has no buffers.
  @GuardedBy("lock")
  private @Nullable Round open;

  /// The round that is running, or the last one, whose buffers the next one takes.
  @GuardedBy("lock")
  private @Nullable Round other;

  @GuardedBy("lock")
  private long openNumber;

  @GuardedBy("lock")
  private boolean isTurnTaken;

  @GuardedBy("lock")
  private boolean isFinished;

  FlushQueue(Supplier<JournalFrame> frames) {
    this.frames = frames;
  }

  /// Adds a log's bytes from the end of its `last` flush up to `end`. Returns the flush that has
  /// them; null if they have to wait for the next round. The caller calls [#wake] soon.
  ///
  /// @param bytes null to read them from the segment
  @Nullable Flush add(Flush last, byte[] name, FlushPoint end, @Nullable ByteBuffer bytes)
      throws IOException {
    lock.lock();
    try {
      if (open == null) {
        open = new Round(frames.get());
      }
      Flush flush =
          last.round == openNumber
              ? last
              : new Flush(last.log, last.directory, last.term, last.end);
      if (isFinished || !open.frame.put(flush, name, end, bytes)) {
        open.waiting.add(last.log);
        return null;
      }
      flush.end = end;
      if (flush != last) {
        flush.round = openNumber;
        open.flushes.add(flush);
      }
      if (open.frame.size() >= WORTHWHILE_BYTES) {
        signalIfDue();
      }
      return flush;
    } finally {
      lock.unlock();
    }
  }

  /// Starts the open round, unless another one is running.
  void wake() {
    lock.lock();
    try {
      signalIfDue();
    } finally {
      lock.unlock();
    }
  }

  /// Waits for appends and for the turn. Returns false once the queue is finished and empty.
  boolean awaitTurn() throws InterruptedException {
    lock.lock();
    try {
      while (!isDue()) {
        due.await();
      }
      isTurnTaken = open != null && !(isFinished && open.flushes.isEmpty());
      return isTurnTaken;
    } finally {
      lock.unlock();
    }
  }

  /// Takes the turn if no round is running.
  boolean tryTakeTurn() {
    lock.lock();
    try {
      boolean isFree = !isTurnTaken && !isFinished;
      isTurnTaken |= isFree;
      return isFree;
    } finally {
      lock.unlock();
    }
  }

  /// Closes the open round, and opens the next. Returns null if it is empty. The caller has the
  /// turn, and clears the round before it ends the turn.
  @Nullable Round take() {
    lock.lock();
    try {
      if (!isTurnTaken) {
        // Two rounds at a time could report a later flush as durable before an earlier one.
        throw new IllegalStateException("a flush round runs without the turn");
      }
      Round taken = open;
      if (taken == null || taken.isEmpty()) {
        return null;
      }
      open = other;
      other = taken;
      openNumber++;
      return taken;
    } finally {
      lock.unlock();
    }
  }

  void endTurn() {
    lock.lock();
    try {
      isTurnTaken = false;
      signalIfDue();
    } finally {
      lock.unlock();
    }
  }

  /// Accepts no more bytes. The open round still runs.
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
    return !isTurnTaken && (isFinished || (open != null && !open.isEmpty()));
  }

  @GuardedBy("lock")
  private void signalIfDue() {
    if (isDue()) {
      due.signal();
    }
  }
}
