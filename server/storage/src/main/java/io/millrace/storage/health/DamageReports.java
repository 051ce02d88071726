package io.millrace.storage.health;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.protocol.TopicPartition;
import io.millrace.storage.repair.LogRepairs;
import io.millrace.storage.repair.Scrubber;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The damaged locations in the logs of a directory. Readers and the [Scrubber] report them, and
/// [LogRepairs] processes them.
public final class DamageReports {
  /// The maximum number of pending reports. Further damage is found again later.
  private static final int MOST = 1_000;

  /// The location in a log that holds `offset`, or the next one after it.
  public record Location(TopicPartition partition, long offset) {}

  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /// The reported locations, and when each is due.
  @GuardedBy("lock")
  private final Map<Location, Deadline> places = new LinkedHashMap<>();

  @GuardedBy("lock")
  private boolean isClosed;

  @GuardedBy("lock")
  private boolean isWoken;

  /// The report that is being processed.
  @GuardedBy("lock")
  private @Nullable Location taken;

  private final AtomicLong found = new AtomicLong();

  public DamageReports(Clock clock) {
    this.clock = clock;
  }

  /// Reports a location. Duplicates are ignored, because clients keep fetching it.
  public void add(TopicPartition partition, long offset) {
    add(new Location(partition, offset), Duration.ZERO, false);
  }

  /// Has a location processed again after a delay, even if a client has reported it meanwhile.
  public void addLater(Location place, Duration pause) {
    add(place, pause, true);
  }

  private void add(Location place, Duration pause, boolean replaces) {
    lock.lock();
    try {
      if (places.containsKey(place) ? replaces : places.size() < MOST) {
        places.put(place, clock.deadlineIn(pause));
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Waits until a report is due, and takes it. Returns null once the reports are closed.
  public @Nullable Location take() throws InterruptedException {
    return take(Deadline.NEVER);
  }

  /// Like [#take()], but also returns null at the deadline, or after [#wake].
  public @Nullable Location take(Deadline deadline) throws InterruptedException {
    lock.lock();
    try {
      taken = null;
      while (!isClosed && !clock.isPast(deadline)) {
        Deadline next = deadline;
        long now = clock.nanos();
        for (Map.Entry<Location, Deadline> entry : places.entrySet()) {
          if (entry.getValue().hasPassed(now)) {
            Location due = entry.getKey();
            places.remove(due);
            taken = due;
            return due;
          }
          next = next.earlier(entry.getValue());
        }
        if (isWoken && !deadline.isNever()) {
          isWoken = false;
          break;
        }
        clock.await(lock, changed, next);
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  /// Ends the present or next wait that has a deadline.
  public void wake() {
    lock.lock();
    try {
      isWoken = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Counts damage that was confirmed.
  public void noteFound() {
    found.incrementAndGet();
  }

  public long foundCount() {
    return found.get();
  }

  /// Whether a report for this partition is pending or being processed.
  public boolean has(TopicPartition partition) {
    lock.lock();
    try {
      return (taken != null && taken.partition().equals(partition))
          || places.keySet().stream().anyMatch(each -> each.partition().equals(partition));
    } finally {
      lock.unlock();
    }
  }

  /// Whether a report is pending.
  public boolean hasAny() {
    lock.lock();
    try {
      return !places.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /// Whether [#take()] would return a report at once.
  public boolean hasDue() {
    lock.lock();
    try {
      return places.values().stream().anyMatch(clock::isPast);
    } finally {
      lock.unlock();
    }
  }

  public boolean isClosed() {
    lock.lock();
    try {
      return isClosed;
    } finally {
      lock.unlock();
    }
  }

  public void close() {
    lock.lock();
    try {
      isClosed = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
