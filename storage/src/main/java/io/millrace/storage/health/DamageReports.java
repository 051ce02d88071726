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
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The places of a directory that could not be read as they were written. Readers and the
/// [Scrubber] report them, and [LogRepairs] looks at them.
public final class DamageReports {
  /// Whatever is beyond that is found again later.
  private static final int MOST = 1_000;

  /// The place in a log that holds `offset`, or comes next after it.
  public record Place(TopicPartition partition, long offset) {}

  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /// The places, and when to look at each.
  @GuardedBy("lock")
  private final Map<Place, Deadline> places = new LinkedHashMap<>();

  @GuardedBy("lock")
  private boolean isClosed;

  public DamageReports(Clock clock) {
    this.clock = clock;
  }

  /// Reports a place. Nothing happens if it is reported already: clients ask for it again and
  /// again.
  public void add(TopicPartition partition, long offset) {
    addLater(new Place(partition, offset), Duration.ZERO);
  }

  /// Reports a place that is to be looked at after a while.
  public void addLater(Place place, Duration pause) {
    lock.lock();
    try {
      if (places.size() < MOST && places.putIfAbsent(place, clock.deadlineIn(pause)) == null) {
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Waits for a place to look at, and takes it. Returns null once the reports are closed.
  public @Nullable Place take() throws InterruptedException {
    lock.lock();
    try {
      while (!isClosed) {
        Deadline next = Deadline.NEVER;
        long now = clock.nanos();
        for (Map.Entry<Place, Deadline> entry : places.entrySet()) {
          if (entry.getValue().hasPassed(now)) {
            Place due = entry.getKey();
            places.remove(due);
            return due;
          }
          next = next.earlier(entry.getValue());
        }
        clock.await(lock, changed, next);
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  /// Whether a place waits to be looked at.
  public boolean hasAny() {
    lock.lock();
    try {
      return !places.isEmpty();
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
