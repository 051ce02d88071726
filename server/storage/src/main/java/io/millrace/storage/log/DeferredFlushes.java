package io.millrace.storage.log;

import io.millrace.host.BrokenStateError;
import io.millrace.storage.flush.Flusher;
import io.millrace.storage.flush.Wakeups;
import java.util.ArrayList;
import java.util.List;

/// The flushers that one writer has appended to without waking them, so that all its appends share
/// a round, and the other tasks to wake for these appends.
///
/// The writer has to call [#run] or [#handOver] soon, also after a failure. A stalled writer does
/// not delay others: their rounds take its appends along.
///
/// Used by one task.
public final class DeferredFlushes {
  private final List<Flusher> flushers = new ArrayList<>(2);

  private final Wakeups wakeups = new Wakeups();

  public Wakeups wakeups() {
    return wakeups;
  }

  /// Called before the append, so that running out of heap cannot lose its flush.
  void defer(Flusher flusher) {
    if (!flushers.contains(flusher)) {
      flushers.add(flusher);
    }
  }

  public boolean isEmpty() {
    return flushers.isEmpty();
  }

  /// Runs the round on the calling task if its flusher is idle, which saves two thread switches.
  /// Several directories are left to their flushers, so that their disks work at the same time.
  public void run() {
    wakeups.run();
    if (flushers.size() == 1 && flushers.getFirst().tryTakeTurn()) {
      try {
        flushers.removeFirst().runRound();
      } catch (BrokenStateError e) {
        throw e;
      } catch (RuntimeException | Error e) {
        throw new BrokenStateError(BrokenStateError.Change.FLUSH, "a log directory", e);
      }
    }
    handOver();
  }

  /// Wakes the flushers.
  public void handOver() {
    wakeups.run();
    while (!flushers.isEmpty()) {
      flushers.removeLast().wake();
    }
  }
}
