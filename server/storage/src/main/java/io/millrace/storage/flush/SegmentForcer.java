package io.millrace.storage.flush;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.host.Mailbox;
import io.millrace.host.ShortageException;
import io.millrace.host.Tasks;
import io.millrace.storage.file.DurableNames;
import io.millrace.storage.file.PartitionMetadata;
import io.millrace.storage.health.DirectoryHealth;
import io.millrace.storage.segment.Segment;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;

/// Makes logs durable in their own files, beside the rounds of the journal: after a roll, for busy
/// logs, and whenever the journal cannot take their bytes. No other log waits for that.
final class SegmentForcer {
  /// The maximum number of logs that are forced at a time. The others collect more bytes meanwhile.
  private static final int MAX_TASKS = 4;

  private final Host host;
  private final DurableNames names;
  private final DirectoryHealth health;
  private final LongConsumer onForced;
  private final Mailbox<FlushedLog> queue = new Mailbox<>();
  private final AtomicInteger unfinished = new AtomicInteger();

  /// The logs whose force failed because the disk is full.
  private final Queue<FlushedLog> stalled = new ConcurrentLinkedQueue<>();

  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final List<Tasks.Task> tasks = new ArrayList<>();

  @GuardedBy("lock")
  private boolean isStopped;

  /// @param onForced gets the nanoseconds that a queued force took
  SegmentForcer(Host host, DurableNames names, DirectoryHealth health, LongConsumer onForced) {
    this.host = host;
    this.names = names;
    this.health = health;
    this.onForced = onForced;
  }

  /// Queues a log. May be called under its lock.
  void enqueue(FlushedLog log) {
    lock.lock();
    try {
      if (isStopped) {
        return;
      }
      if (tasks.size() < Math.min(unfinished.incrementAndGet(), MAX_TASKS)) {
        tasks.add(host.tasks().startDedicated("log-flusher-" + tasks.size(), this::run));
      }
      queue.put(log);
    } finally {
      lock.unlock();
    }
  }

  private void run() throws InterruptedException {
    for (FlushedLog log = queue.take(); log != null; log = queue.take()) {
      long begin = host.clock().nanos();
      boolean isForced = tryForce(log);
      unfinished.decrementAndGet();
      if (isForced) {
        onForced.accept(host.clock().nanos() - begin);
        log.change(FlushSteps::resumeAfterForce);
      }
    }
  }

  private boolean tryForce(FlushedLog log) {
    try {
      force(log);
      return true;
    } catch (DiskFullException e) {
      stalled.add(log);
    } catch (IOException e) {
      health.failure().happen(e);
    }
    return false;
  }

  /// Forces the segments of a log, on the calling task.
  void force(FlushedLog log) throws IOException {
    Optional<Unflushed> begun;
    do {
      health.failure().throwIfHappened();
      begun = log.locked(FlushSteps::beginForce);
    } while (begun.isPresent() && !force(log, begun.get()));
  }

  /// Returns false if segments were deleted or truncated meanwhile, so that others have to be
  /// forced.
  private boolean force(FlushedLog log, Unflushed unflushed) throws IOException {
    try {
      unflushed.end().segment().file().writeTail();
    } catch (DiskFullException e) {
      var _ = health.reserve().refuse(e);
      throw e;
    }
    // After a failure the tail may have been dropped instead of written.
    health.failure().throwIfHappened();
    try {
      forceFiles(unflushed);
    } catch (IOException e) {
      // An error of the disk counts even then: it may concern a file that stays.
      boolean wasNotOpened =
          e instanceof NoSuchFileException
              || e instanceof ShortageException
              || e instanceof ClosedChannelException;
      if (wasNotOpened && log.locked((flush, segments) -> flush.isOutdated(unflushed, segments))) {
        return false;
      }
      // A force that has failed must not be retried, even if the reason is a full disk.
      throw health.failure().happen(e);
    }
    if (log.locked((flush, _) -> flush.endForce(unflushed))) {
      log.onFlushed(Wakeups.NOW);
    }
    return true;
  }

  /// Forces the files first, then their names. The flush counts only when all of it is done.
  private void forceFiles(Unflushed unflushed) throws IOException {
    for (Segment segment : unflushed.segments()) {
      segment.force(segment != unflushed.end().segment());
    }
    if (unflushed.isDirectoryNew()) {
      PartitionMetadata.force(host.disk(), unflushed.directory());
    }
    if (unflushed.hasNewFiles() || unflushed.isDirectoryNew()) {
      host.disk().forceDirectory(unflushed.directory());
    }
    if (unflushed.isDirectoryNew()) {
      names.force();
    }
  }

  /// Retries what a full disk has interrupted.
  void retryStalled() {
    for (int count = stalled.size(); count > 0; count--) {
      enqueue(stalled.remove());
    }
  }

  /// Forces the queued logs, and stops.
  void stop() throws IOException {
    List<Tasks.Task> running;
    lock.lock();
    try {
      isStopped = true;
      running = List.copyOf(tasks);
    } finally {
      lock.unlock();
    }
    queue.finish();
    for (Tasks.Task task : running) {
      task.joinOnClose();
    }
  }
}
