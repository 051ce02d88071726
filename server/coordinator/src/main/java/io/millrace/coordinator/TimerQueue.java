package io.millrace.coordinator;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import java.util.PriorityQueue;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// The timers of all shards of a coordinator, ordered by due time.
///
/// A postponed timer keeps its position in the queue and is requeued when its old time arrives. So
/// postponing is cheap enough to do very often.
final class TimerQueue {
  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  @GuardedBy("lock")
  private final PriorityQueue<Entry> queue = new PriorityQueue<>();

  @GuardedBy("lock")
  private long lastNumber;

  /// An upper bound for the number of cancelled entries in the queue.
  @GuardedBy("lock")
  private int cancelled;

  TimerQueue(Clock clock) {
    this.clock = clock;
  }

  /// A timer in the queue. Times are monotonic nanoseconds.
  static final class Entry implements Comparable<Entry> {
    private volatile Runnable whenDue;
    private long number;

    /// The time by which it is ordered in the queue; at or before its due time.
    private long queuedAt;

    private long dueAt;
    private boolean isCancelled;

    /// `whenDue` runs, without locks, on the task that calls [#takeDue].
    Entry(Runnable whenDue) {
      this.whenDue = whenDue;
    }

    void fire() {
      whenDue.run();
    }

    @Override
    public int compareTo(Entry other) {
      int byTime = Long.compare(queuedAt, other.queuedAt);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }
  }

  /// Queues an entry that is not in the queue.
  void add(Entry entry, long atNanos) {
    lock.lock();
    try {
      entry.dueAt = atNanos;
      entry.queuedAt = atNanos;
      entry.number = ++lastNumber;
      queue.add(entry);
      if (queue.peek() == entry) {
        changed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Moves an entry to a later time. Returns false if that is not possible: an entry cannot move to
  /// an earlier time.
  boolean postpone(Entry entry, long atNanos) {
    lock.lock();
    try {
      if (atNanos - entry.queuedAt < 0) {
        return false;
      }
      entry.dueAt = atNanos;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// When the entry is due.
  long dueAt(Entry entry) {
    lock.lock();
    try {
      return entry.dueAt;
    } finally {
      lock.unlock();
    }
  }

  void cancel(Entry entry) {
    lock.lock();
    try {
      entry.isCancelled = true;
      // The callback would retain the whole state of a shard that has ended.
      entry.whenDue = () -> {};
      if (++cancelled > queue.size() / 2) {
        queue.removeIf(each -> each.isCancelled);
        cancelled = 0;
      }
    } finally {
      lock.unlock();
    }
  }

  /// Waits for the next entry that is due and takes it off the queue.
  Entry takeDue() throws InterruptedException {
    lock.lock();
    try {
      while (true) {
        Entry head = queue.peek();
        if (head == null) {
          clock.await(lock, changed, Deadline.NEVER);
        } else if (head.isCancelled) {
          queue.poll();
        } else if (head.queuedAt - clock.nanos() > 0) {
          clock.await(lock, changed, new Deadline(head.queuedAt, false));
        } else {
          queue.poll();
          if (head.dueAt - head.queuedAt <= 0) {
            return head;
          }
          head.queuedAt = head.dueAt;
          queue.add(head);
        }
      }
    } finally {
      lock.unlock();
    }
  }
}
