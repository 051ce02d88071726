package io.millrace.broker.replicas;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.storage.directory.DirectoryJobs;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.directory.LogMove;
import io.millrace.storage.file.Helpers;
import io.millrace.storage.health.LogDirectoryHangsException;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The steps of one of the [ReplicaMoves].
///
/// Requests and the metadata concern all disks of a broker. So every step but [#copy] runs on
/// another task, and its caller waits only while the disks respond. Steps that create, rename or
/// delete a log are jobs of its directory, which orders them with the deletion of a topic.
final class ReplicaMove {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaMove.class);
  private static final Duration HANG_CHECK = Duration.ofMillis(100);

  private final Host host;
  private final TopicPartition partition;
  private final LogDirectory target;

  /// Held while the copy is written. Its holder may wait for a disk.
  private final ReentrantLock copying = new ReentrantLock();

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();

  @GuardedBy("lock")
  private boolean isBegun;

  /// The ticket of the last job at the target. Changed under the lock.
  private volatile long lastJob;

  private volatile @Nullable LogMove log;
  private volatile @Nullable IOException failure;
  private volatile @Nullable PartitionLog moved;
  private volatile boolean isComplete;
  private volatile boolean isCancelled;

  ReplicaMove(Host host, TopicPartition partition, LogDirectory target) {
    this.host = host;
    this.partition = partition;
    this.target = target;
  }

  /// Null until the copy has been created.
  @Nullable LogMove log() {
    return log;
  }

  /// Creates the copy, unless that has been done. After a [LogDirectoryHangsException] it is
  /// created when the disk responds again.
  LogMove begin(PartitionLog source, LogDirectory from) throws IOException {
    lock.lock();
    try {
      if (!isBegun) {
        isBegun = true;
        LOG.info("Moving {} to {}", source, target.path());
        order(() -> attempt(() -> log = LogMove.begin(source, from, target)));
      }
    } finally {
      lock.unlock();
    }
    if (log == null) {
      awaitJobs();
    }
    return resultOf(log);
  }

  /// Copies a piece of the log, and returns its size: 0 if nothing is missing.
  int copy(LogMove begun) throws IOException {
    copying.lock();
    try {
      return isComplete || isCancelled ? 0 : begun.copy(LogMove.PIECE_BYTES);
    } finally {
      copying.unlock();
    }
  }

  /// Copies the rest of a log that takes no more records. After any exception the log is still in
  /// charge, and the move has to be cancelled.
  void complete(LogMove begun) throws IOException {
    host.tasks().startDedicated("replica-move-end", () -> attempt(() -> copyRest(begun)));
    Clock clock = host.clock();
    lock.lock();
    try {
      while (!isComplete && failure == null && target.responds() && begun.from().responds()) {
        clock.await(lock, ended, clock.deadlineIn(HANG_CHECK));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the broker stops");
    } finally {
      lock.unlock();
    }
    if (!isComplete) {
      throw problem(target.responds() ? begun.from() : target);
    }
  }

  private void copyRest(LogMove begun) throws IOException {
    copying.lock();
    try {
      begun.complete();
      isComplete = true;
    } finally {
      copying.unlock();
    }
  }

  /// Orders the complete copy to replace the log. From now on the log must not take records.
  void orderAdoption(LogMove begun) {
    order(() -> attempt(() -> moved = begun.adopt()));
  }

  /// Returns the new log. After a [LogDirectoryHangsException] the outcome is still open; after any
  /// other exception the old log is in charge again.
  PartitionLog awaitAdoption(LogMove begun) throws IOException {
    awaitJobs();
    PartitionLog adopted = resultOf(moved);
    DirectoryJobs source = begun.from().jobs();
    source.await(source.addUrgent(List.of(partition), List.of(), begun::deleteSource));
    return adopted;
  }

  /// Orders the removal of the copy. The caller runs the target's jobs.
  void cancel() {
    isCancelled = true;
    order(this::discard);
  }

  private void order(Runnable job) {
    lock.lock();
    try {
      lastJob = target.jobs().addUrgent(List.of(partition), List.of(), job);
    } finally {
      lock.unlock();
    }
  }

  /// Runs the jobs that were ordered, and waits for them unless the disk hangs.
  void awaitJobs() {
    target.jobs().await(lastJob);
  }

  private void discard() {
    LogMove begun = log;
    try {
      if (begun != null) {
        begun.cancel();
      }
    } catch (IOException e) {
      LOG.warn("Cannot remove an unfinished copy in {}", target.path(), e);
    }
  }

  private void attempt(Helpers.Job step) {
    try {
      if (isCancelled) {
        throw new IOException("the move was cancelled");
      }
      step.run();
    } catch (IOException e) {
      failure = e;
    } catch (InvalidBatchException e) {
      failure = new IOException(e.getMessage(), e);
    }
    lock.lock();
    try {
      ended.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private <T> T resultOf(@Nullable T result) throws IOException {
    if (result == null) {
      throw problem(target);
    }
    return result;
  }

  private IOException problem(LogDirectory awaited) {
    IOException known = failure;
    return known != null
        ? known
        : new LogDirectoryHangsException("the disk of " + awaited.path() + " does not respond");
  }
}
