package io.millrace.queue.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Deadline;
import io.millrace.queue.partition.Waiters;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The partitions of a share session that its fetches look at. One that has long been empty is left
/// out until it changes, so that the cost of a fetch does not grow with idle partitions.
///
/// The lock is taken after that of a share partition, and before those of [Waiters] and of a fetch.
final class ActivePartitions<T> {
  /// A change wakes all sessions that leave a partition out, but only one waiting fetch. So
  /// partitions of small sessions, and those with frequent changes, are never left out.
  static final int MIN_PARTITIONS = 8;

  static final Duration MIN_IDLE = Duration.ofSeconds(5);

  /// How often a fetch looks at all partitions, for what they do not announce: ACLs, free memory.
  static final Duration REVIEW_INTERVAL = Duration.ofSeconds(1);

  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<T, Observer> observers = new LinkedHashMap<>();

  @GuardedBy("lock")
  private final SequencedSet<T> active = new LinkedHashSet<>();

  /// The waiting fetches. They are told when a partition becomes active.
  @GuardedBy("lock")
  private final Set<Runnable> listeners = new LinkedHashSet<>();

  @GuardedBy("lock")
  private Deadline review = Deadline.NEVER;

  /// Guarded by the lock.
  private final class Observer implements Waiters.Waiter {
    final T partition;
    @Nullable Waiters waiters;

    /// The version at which the partition was last found empty, and when it was first found so.
    long version;

    long sinceNanos;

    Observer(T partition) {
      this.partition = partition;
    }

    @Override
    public void wake() {
      activate(partition);
    }

    void end() {
      if (waiters != null) {
        waiters.removeObserver(this);
      }
    }
  }

  void add(T partition) {
    lock.lock();
    try {
      if (observers.putIfAbsent(partition, new Observer(partition)) == null) {
        active.add(partition);
      }
    } finally {
      lock.unlock();
    }
  }

  void remove(T partition) {
    lock.lock();
    try {
      active.remove(partition);
      Observer observer = observers.remove(partition);
      if (observer != null) {
        observer.end();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Returns the partitions for a fetch. Each comes first in turn, so that none starves.
  List<T> nextOrder(long nowNanos) {
    lock.lock();
    try {
      if (review.hasPassed(nowNanos)) {
        review = Deadline.NEVER;
        observers.values().forEach(Observer::end);
        active.addAll(observers.keySet());
        listeners.forEach(Runnable::run);
      }
      List<T> order = List.copyOf(active);
      if (!order.isEmpty()) {
        active.addLast(order.getFirst());
      }
      return order;
    } finally {
      lock.unlock();
    }
  }

  /// Notes that a partition had nothing for any fetch of this session, at this version.
  void noteEmpty(T partition, Waiters waiters, long version, long nowNanos) {
    lock.lock();
    try {
      Observer observer = observers.get(partition);
      if (observer == null || observers.size() < MIN_PARTITIONS || !active.contains(partition)) {
        return;
      }
      if (!waiters.equals(observer.waiters) || observer.version != version) {
        observer.end();
        observer.waiters = waiters;
        observer.version = version;
        observer.sinceNanos = nowNanos;
      } else if (nowNanos - observer.sinceNanos >= MIN_IDLE.toNanos()
          && waiters.tryObserve(observer, version)) {
        active.remove(partition);
        review = review.earlier(Deadline.after(nowNanos, REVIEW_INTERVAL));
      }
    } finally {
      lock.unlock();
    }
  }

  private void activate(T partition) {
    lock.lock();
    try {
      if (observers.containsKey(partition) && active.add(partition)) {
        listeners.forEach(Runnable::run);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Returns the active partitions, and runs `listener` for each further one until [#unwatch].
  List<T> watch(Runnable listener) {
    lock.lock();
    try {
      listeners.add(listener);
      return List.copyOf(active);
    } finally {
      lock.unlock();
    }
  }

  void unwatch(Runnable listener) {
    lock.lock();
    try {
      listeners.remove(listener);
    } finally {
      lock.unlock();
    }
  }
}
