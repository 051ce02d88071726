package io.millrace.storage.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Deadline;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.host.StopSignal;
import io.millrace.host.Tasks;
import io.millrace.storage.file.WriteBuffers;
import io.millrace.storage.health.DirectoryHealth;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The task of a log directory that writes buffered tails to their segments, in long runs.
///
/// A tail is written when it is long, when it is a second old, or, oldest first, when memory is
/// scarce. If this task falls behind until no memory is left, each append writes to its file
/// itself, which slows producers down to the speed of the disk.
public final class WriteBehind {
  /// Larger appends are written at once: the system call is a small part of their cost, and they
  /// are not copied to the journal.
  static final int MAX_APPEND_BYTES = 32 << 10;

  private static final int LONG_RUN_BYTES = 256 << 10;
  private static final Duration MAX_AGE = Duration.ofSeconds(1);

  private record Aging(BufferedTail tail, Deadline due) {}

  private final Host host;
  private final WriteBuffers buffers;
  private final DirectoryHealth health;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  @GuardedBy("lock")
  private final ArrayDeque<Aging> byAge = new ArrayDeque<>();

  @GuardedBy("lock")
  private final ArrayDeque<BufferedTail> bySize = new ArrayDeque<>();

  /// Started with the first tail, so that an idle directory has no task for this.
  @GuardedBy("lock")
  private Tasks.@Nullable Task task;

  private volatile boolean isWaiting;
  private final StopSignal stop;

  public WriteBehind(Host host, WriteBuffers buffers, DirectoryHealth health) {
    this.host = host;
    this.buffers = buffers;
    this.health = health;
    this.stop = new StopSignal(host.clock());
  }

  WriteBuffers buffers() {
    return buffers;
  }

  /// Whether an append may stay in memory. Near a full disk none does, so that an acknowledged
  /// record always has its space.
  boolean takes(int bytes) {
    return bytes <= MAX_APPEND_BYTES && health.reserve().hasAmpleSpace(2 * buffers.maxBytes());
  }

  /// Notes that a tail has grown to `bytes`. Most calls take no lock.
  void noteAppended(BufferedTail tail, int bytes) {
    boolean hasBecomeLong = bytes >= LONG_RUN_BYTES && !tail.isLong;
    if (tail.isAging && !hasBecomeLong && !(isWaiting && buffers.isScarce())) {
      return;
    }
    lock.lock();
    try {
      boolean isFirst = byAge.isEmpty();
      if (!tail.isAging) {
        tail.isAging = true;
        byAge.add(new Aging(tail, host.clock().deadlineIn(MAX_AGE)));
      }
      if (hasBecomeLong) {
        tail.isLong = true;
        bySize.add(tail);
      }
      if (task == null && !stop.isGiven()) {
        task = host.tasks().startDedicated("log-writer", this::run);
      } else if (isFirst || hasBecomeLong || buffers.isScarce()) {
        isWaiting = false;
        changed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  private void run() throws InterruptedException {
    ByteBuffer staging = ByteBuffer.allocateDirect(2 * LONG_RUN_BYTES);
    for (BufferedTail tail = next(); tail != null; tail = next()) {
      if (health.failure().hasHappened()) {
        tail.discard();
        continue;
      }
      try {
        tail.drain(staging);
      } catch (DiskFullException e) {
        var _ = health.reserve().refuse(e);
        noteAppended(tail, 0);
        stop.await(MAX_AGE);
      } catch (IOException e) {
        health.failure().happen(e);
        tail.discard();
      }
    }
  }

  /// Waits for a tail that is due. Returns null after [#stop].
  private @Nullable BufferedTail next() throws InterruptedException {
    lock.lock();
    try {
      while (!stop.isGiven()) {
        BufferedTail longest = bySize.poll();
        if (longest != null) {
          longest.isLong = false;
          return longest;
        }
        Aging oldest = byAge.peek();
        if (oldest != null && (buffers.isScarce() || host.clock().isPast(oldest.due()))) {
          byAge.remove().tail().isAging = false;
          return oldest.tail();
        }
        isWaiting = true;
        host.clock().await(lock, changed, oldest == null ? Deadline.NEVER : oldest.due());
        isWaiting = false;
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  /// Ends the task. Closing a log writes what is left of its tail.
  public void stop() throws IOException {
    stop.give();
    Tasks.Task running;
    lock.lock();
    try {
      changed.signal();
      running = task;
    } finally {
      lock.unlock();
    }
    if (running != null) {
      running.joinOnClose();
    }
  }
}
