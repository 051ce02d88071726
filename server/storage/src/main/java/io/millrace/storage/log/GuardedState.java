package io.millrace.storage.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.storage.health.DirectoryFailure;
import io.millrace.storage.producer.AppendOrigin;
import io.millrace.storage.producer.VerificationGuard;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// The lock of a log, and the only access to the state that it guards: callers pass operations to
/// this class, which runs them under the lock. Operations may take only the locks of the flush
/// queue, deletions, the directory failure, the lost offsets and files.
public final class GuardedState {
  /// Reads or changes the state.
  public interface Operation<T, E extends Exception> {
    T run(LogState state) throws E;
  }

  private final Path path;
  private final DirectoryFailure failure;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final LogState state;

  /// Written under the lock.
  private volatile boolean isClosed;

  GuardedState(Path path, DirectoryFailure failure, LogState state) {
    this.path = path;
    this.failure = failure;
    this.state = state;
  }

  boolean isClosed() {
    return isClosed;
  }

  /// Runs an operation, whether the log is open or not.
  public <T, E extends Exception> T ask(Operation<T, E> operation) throws E {
    lock.lock();
    try {
      return operation.run(state);
    } finally {
      lock.unlock();
    }
  }

  /// Runs an operation without a result, whether the log is open or not.
  void change(Consumer<LogState> operation) {
    lock.lock();
    try {
      operation.accept(state);
    } finally {
      lock.unlock();
    }
  }

  /// Runs an operation unless another task holds the lock.
  void tryChange(Consumer<LogState> operation) {
    if (lock.tryLock()) {
      try {
        operation.accept(state);
      } finally {
        lock.unlock();
      }
    }
  }

  /// Runs an operation if the log is open; empty if it is closed.
  <T, E extends Exception> Optional<T> ifOpen(Operation<T, E> operation) throws E {
    lock.lock();
    try {
      return isClosed ? Optional.empty() : Optional.of(operation.run(state));
    } finally {
      lock.unlock();
    }
  }

  /// Runs an operation that writes. Throws an exception if the log is closed, or its directory has
  /// failed.
  <T> T write(Operation<T, IOException> operation) throws IOException {
    lock.lock();
    try {
      ensureWritable();
      return operation.run(state);
    } finally {
      lock.unlock();
    }
  }

  /// Like [#write], for batches that [AppendRules] has accepted. Every produced batch takes this
  /// path, so it avoids a lambda.
  AppendResult append(
      BatchCursor batch,
      int leaderEpoch,
      AppendOrigin origin,
      VerificationGuard guard,
      long nowMs,
      boolean isFlushDeferred)
      throws IOException {
    lock.lock();
    try {
      ensureWritable();
      AppendResult result =
          switch (origin) {
            case CLIENT -> LogAppends.ofClient(state, batch, leaderEpoch, guard, nowMs);
            case COORDINATOR -> LogAppends.ofCoordinator(state, batch, leaderEpoch, guard, nowMs);
            case REPLICATION -> LogAppends.ofLeader(state, batch, nowMs);
            case MIRROR -> LogAppends.ofSource(state, batch, leaderEpoch, nowMs);
          };
      if (!isFlushDeferred) {
        state.startFlush();
      }
      return result;
    } finally {
      lock.unlock();
    }
  }

  /// Rebuilds either the transaction indexes or the other indexes of the segment that holds
  /// `offset`.
  void rebuildIndexes(long offset, boolean ofTransactions) throws IOException {
    IndexRebuild.SegmentStart start = ofTransactions ? ask(same -> same).replayTo(offset) : null;
    lock.lock();
    try {
      ensureWritable();
      if (start == null) {
        state.rebuildIndexes(offset);
      } else {
        state.rebuildTransactionIndex(start);
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void ensureWritable() throws IOException {
    failure.throwIfHappened();
    if (isClosed) {
      throw new NoSuchFileException(path.toString(), null, "the log is closed");
    }
  }

  /// Rejects writes from now on. Writes in progress have finished on return.
  void close() {
    lock.lock();
    try {
      isClosed = true;
    } finally {
      lock.unlock();
    }
  }
}
