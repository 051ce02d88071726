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
  private static final int LONG_RUN_BYTES = 256 << 10;

  /// A segment is forced when it has this much in the page cache. A round of the journal may have
  /// to wait for all that a force writes.
  private static final int MAX_DIRTY_BYTES = 1 << 20;

  private static final Duration MAX_AGE = Duration.ofSeconds(1);

  private record Job(BufferedTail tail, BufferedTail.Goal goal) {}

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
  boolean isOpen() {
    return health.reserve().hasAmpleSpace(2 * buffers.maxBytes());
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
    for (Job job = next(); job != null; job = next()) {
      BufferedTail tail = job.tail();
      if (health.failure().hasHappened()) {
        tail.discard();
        continue;
      }
      try {
        tail.write(job.goal());
        if (tail.start() != BufferedTail.EMPTY) {
          noteAppended(tail, 0);
        }
        tail.writeBackAbove(MAX_DIRTY_BYTES);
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
  private @Nullable Job next() throws InterruptedException {
    lock.lock();
    try {
      while (!stop.isGiven()) {
        Aging oldest = byAge.peek();
        if (oldest != null
            && (host.clock().isPast(oldest.due()) || (buffers.isScarce() && bySize.isEmpty()))) {
          BufferedTail tail = byAge.remove().tail();
          // The readers of a busy log still need its last bytes.
          boolean keepsEnd = tail.isStreaming && !buffers.isScarce();
          tail.isAging = false;
          tail.isStreaming = false;
          return new Job(tail, keepsEnd ? BufferedTail.Goal.ALL : BufferedTail.Goal.EMPTY);
        }
        BufferedTail longest = bySize.poll();
        if (longest != null) {
          longest.isLong = false;
          return new Job(longest, BufferedTail.Goal.MOST);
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
