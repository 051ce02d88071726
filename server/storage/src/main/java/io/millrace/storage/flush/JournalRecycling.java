package io.millrace.storage.flush;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.host.StopSignal;
import io.millrace.host.Tasks;
import io.millrace.storage.file.Helpers;
import io.millrace.storage.health.DirectoryHealth;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Makes the files of a [Journal] reusable. After a turn, helper tasks force the segments that have
/// records in the file that was left. Only then is that file released, and may be overwritten.
final class JournalRecycling {
  /// The maximum number of tasks that force segments whose data is already in the journal.
  private static final int MAX_HELPERS = 8;

  /// The time that is planned for forcing one log, which is twice that on a network volume.
  private static final long FORCE_NANOS = 4_000_000;

  /// The pause after each erased piece. A full file takes about 20 s.
  private static final Duration ERASE_PAUSE = Duration.ofMillis(15);

  /// Forces all data of a log in its segments.
  interface Forcing {
    void force(FlushedLog log) throws IOException;
  }

  private final Clock clock;
  private final Journal journal;
  private final DirectoryHealth health;
  private final Forcing forcing;
  private final Helpers helpers;
  private final Tasks tasks;
  private final StopSignal stop;

  /// Held for a turn, and while the other file is erased.
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private Helpers.@Nullable Work settling;

  @GuardedBy("lock")
  private long turnNanos;

  /// Whether a full file has caused a turn since the last call of [#tryErase]. Written under the
  /// lock.
  private volatile boolean hasFilled;

  /// Written under the lock.
  private volatile Tasks.@Nullable Task eraser;

  /// The logs that could not be forced, because the disk is full.
  private final Queue<FlushedLog> stalled = new ConcurrentLinkedQueue<>();

  private volatile boolean isOtherReleased = true;

  JournalRecycling(Journal journal, Host host, DirectoryHealth health, Forcing forcing) {
    this.clock = host.clock();
    this.turnNanos = clock.nanos();
    this.tasks = host.tasks();
    this.stop = new StopSignal(clock);
    this.journal = journal;
    this.health = health;
    this.forcing = forcing;
    this.helpers = new Helpers(host.tasks(), "log-settler-", health.failure()::happen);
  }

  /// Returns whether the journal has space for a frame, after a turn if necessary. If the other
  /// file is still needed, this helps to force its segments, which slows producers down.
  boolean tryEnsureSpace() throws IOException {
    if (journal.hasSpace(health.reserve().hasAmpleSpace(journal.fileBytes()))) {
      return true;
    }
    lock.lock();
    try {
      if (settling != null && !settling.isDone()) {
        settling.finish();
      }
      if (!isOtherReleased) {
        return false;
      }
      hasFilled = true;
      turn();
      return true;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void turn() throws IOException {
    List<FlushedLog> logs = journal.turn();
    isOtherReleased = false;
    settle(logs);
  }

  @GuardedBy("lock")
  private void settle(List<FlushedLog> logs) {
    // One job more than logs, so that there is a last job even without any.
    AtomicInteger left = new AtomicInteger(logs.size() + 1);
    List<Helpers.Job> jobs = new ArrayList<>(List.of(() -> releaseIfLast(left)));
    for (FlushedLog log : logs) {
      jobs.add(() -> settleLog(log, left));
    }
    // A round waits behind all forces in progress, so there are only as many as end before the next
    // turn.
    long passNanos = Math.max(1, clock.nanos() - turnNanos);
    turnNanos += passNanos;
    settling =
        helpers.begin(jobs, Math.clamp(1 + logs.size() * FORCE_NANOS / passNanos, 1, MAX_HELPERS));
  }

  private void settleLog(FlushedLog log, AtomicInteger left) throws IOException {
    try {
      forcing.force(log);
    } catch (DiskFullException e) {
      stalled.add(log);
      return;
    }
    releaseIfLast(left);
  }

  /// A failed force never counts, and leaves the journal as the only durable copy.
  private void releaseIfLast(AtomicInteger left) throws IOException {
    if (left.decrementAndGet() == 0) {
      health.failure().throwIfHappened();
      try {
        journal.releaseOther(hasFilled);
        isOtherReleased = true;
      } catch (DiskFullException e) {
        // A copy-on-write file system needs space even to overwrite. This is retried.
        var _ = health.reserve().refuse(e);
      }
    }
  }

  /// Resumes what a full disk has interrupted.
  void retryStalled() {
    if (isOtherReleased || health.failure().hasHappened() || !lock.tryLock()) {
      return;
    }
    try {
      if (!isOtherReleased && settling != null && settling.isDone()) {
        List<FlushedLog> logs = List.copyOf(stalled);
        stalled.clear();
        settle(logs);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Erases the other file and turns to it, unless the load overwrites the files anyway. Otherwise
  /// deleted records would stay in the journal of a quiet node. Returns false if it has to be
  /// retried.
  boolean tryErase() throws IOException {
    lock.lock();
    try {
      if (hasFilled || !journal.isUsed()) {
        hasFilled = false;
        return true;
      }
      Tasks.Task last = eraser;
      if (!isOtherReleased || (last != null && !last.isDone())) {
        return false;
      }
      health.failure().throwIfHappened();
      journal.shrinkOther();
      boolean isErased = journal.isOtherErased();
      if (isErased) {
        turn();
      }
      eraser = tasks.startDedicated("journal-eraser", this::eraseSlowly);
      return isErased;
    } finally {
      lock.unlock();
    }
  }

  /// Zeros at the full speed of the disk would delay every acknowledgement for seconds.
  private void eraseSlowly() throws InterruptedException {
    try {
      boolean hasMore = true;
      while (hasMore && !stop.await(ERASE_PAUSE)) {
        hasMore = erasePiece();
      }
    } catch (DiskFullException e) {
      var _ = health.reserve().refuse(e);
    } catch (IOException e) {
      health.failure().happen(e);
    }
  }

  /// Returns whether to continue.
  private boolean erasePiece() throws IOException {
    lock.lock();
    try {
      if (hasFilled || health.failure().hasHappened()) {
        return false;
      }
      boolean isSettling = settling != null && !settling.isDone();
      if (!isOtherReleased) {
        return isSettling;
      }
      journal.erasePiece();
      return !journal.isOtherErased();
    } finally {
      lock.unlock();
    }
  }

  void stop() throws IOException {
    stop.give();
    Tasks.Task last = eraser;
    if (last != null) {
      last.joinOnClose();
    }
    helpers.stop();
  }
}
