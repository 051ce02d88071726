package io.millrace.queue.partition;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/// The fetches that wait for records of a share partition, the longest waiting first.
///
/// A change wakes only one of them, because the first may take all records. A fetch that leaves
/// records behind wakes the next.
public final class Waiters {
  private final ReentrantLock lock = new ReentrantLock();

  /// The version that each waiter has seen.
  @GuardedBy("lock")
  private final Map<Waiter, Long> seen = new LinkedHashMap<>();

  /// Sessions whose fetches leave this partition out. The next change wakes all of them.
  @GuardedBy("lock")
  private final Set<Waiter> observers = new LinkedHashSet<>();

  private final AtomicLong version = new AtomicLong();

  /// A waiting fetch.
  @FunctionalInterface
  public interface Waiter {
    /// Must return quickly.
    void wake();
  }

  /// A number that grows with every change. Read it before looking for records.
  public long version() {
    return version.get();
  }

  /// Registers a waiter until it is woken, which happens at once if its version is outdated.
  public void add(Waiter waiter, long seenVersion) {
    lock.lock();
    try {
      if (seenVersion == version.get()) {
        seen.put(waiter, seenVersion);
        return;
      }
    } finally {
      lock.unlock();
    }
    waiter.wake();
  }

  /// Returns false if the waiter was woken, so that it must look for records or call [#wakeNext].
  public boolean remove(Waiter waiter) {
    lock.lock();
    try {
      return seen.remove(waiter) != null;
    } finally {
      lock.unlock();
    }
  }

  /// Has the next change wake `observer`. Returns false if its version is outdated already.
  public boolean tryObserve(Waiter observer, long seenVersion) {
    lock.lock();
    try {
      return seenVersion == version.get() && observers.add(observer);
    } finally {
      lock.unlock();
    }
  }

  public void removeObserver(Waiter observer) {
    lock.lock();
    try {
      observers.remove(observer);
    } finally {
      lock.unlock();
    }
  }

  private void raiseVersion() {
    List<Waiter> woken;
    lock.lock();
    try {
      version.incrementAndGet();
      woken = List.copyOf(observers);
      observers.clear();
    } finally {
      lock.unlock();
    }
    woken.forEach(Waiter::wake);
  }

  /// Notes that there may be new records to deliver.
  public void noteChange() {
    raiseVersion();
    wakeNext();
  }

  /// Wakes the first waiter that has not seen the last change. Returns whether there was one.
  public boolean wakeNext() {
    Waiter next = null;
    lock.lock();
    try {
      for (Map.Entry<Waiter, Long> each : seen.entrySet()) {
        if (each.getValue() < version.get()) {
          next = each.getKey();
          seen.remove(next);
          break;
        }
      }
    } finally {
      lock.unlock();
    }
    if (next != null) {
      next.wake();
    }
    return next != null;
  }

  void wakeAll() {
    raiseVersion();
    while (wakeNext()) {
      // each call wakes one
    }
  }
}
