package io.millrace.storage.log;

import io.millrace.host.BrokenStateError;
import io.millrace.storage.file.Durability;
import io.millrace.storage.flush.Flusher;
import java.util.LinkedHashSet;
import java.util.Set;

/// The logs that one writer has appended to without waking their flusher. All its appends then
/// share a round, and the writer can run that round itself, which saves two thread switches.
///
/// The writer has to call [#run] or [#handOver] soon, also after a failure. A stalled writer does
/// not delay other writers: their appends queue the log as usual.
///
/// Used by one task.
public final class DeferredFlushes {
  private final Set<PartitionLog> logs = new LinkedHashSet<>();

  /// Registers a log before the append, so that running out of heap cannot lose its flush. Returns
  /// false if its records are committed without a flush.
  boolean defer(PartitionLog log) {
    if (log.config().flushing().durability() != Durability.FSYNC) {
      return false;
    }
    logs.add(log);
    return true;
  }

  public boolean isEmpty() {
    return logs.isEmpty();
  }

  /// Flushes the logs on the calling task if their flusher is idle, and queues them if not. Logs in
  /// several directories are queued too, so that their disks work at the same time.
  public void run() {
    if (logs.isEmpty()) {
      return;
    }
    try {
      PartitionLog first = logs.iterator().next();
      Flusher flusher = first.home().flusher();
      boolean hasTurn = allShareDirectoryWith(first) && flusher.tryTakeTurn();
      handOver();
      if (hasTurn) {
        flusher.runRound();
      }
    } catch (RuntimeException | Error e) {
      throw broken(e);
    }
  }

  private boolean allShareDirectoryWith(PartitionLog first) {
    for (PartitionLog log : logs) {
      if (!log.sharesDirectoryWith(first)) {
        return false;
      }
    }
    return true;
  }

  /// Queues the logs for their flushers.
  public void handOver() {
    if (logs.isEmpty()) {
      return;
    }
    try {
      for (PartitionLog log : logs) {
        log.guarded.change(LogState::requestFlushIfDue);
      }
      logs.clear();
    } catch (RuntimeException | Error e) {
      throw broken(e);
    }
  }

  private static BrokenStateError broken(Throwable cause) {
    return cause instanceof BrokenStateError known
        ? known
        : new BrokenStateError(BrokenStateError.Change.FLUSH, "a log directory", cause);
  }
}
