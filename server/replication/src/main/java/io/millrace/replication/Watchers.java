package io.millrace.replication;

import java.util.Arrays;
import java.util.concurrent.locks.ReentrantLock;

/// The watchers of a partition. Notifying them takes no lock.
final class Watchers {
  private static final HostedPartition.Watcher[] NOBODY = {};

  private final ReentrantLock lock = new ReentrantLock();

  /// Replaced under the lock and never changed, so that [#notifyWatchers] can read it without the
  /// lock.
  private volatile HostedPartition.Watcher[] watchers = NOBODY;

  void add(HostedPartition.Watcher watcher) {
    lock.lock();
    try {
      HostedPartition.Watcher[] more = Arrays.copyOf(watchers, watchers.length + 1);
      more[watchers.length] = watcher;
      watchers = more;
    } finally {
      lock.unlock();
    }
  }

  /// Removes a watcher that was added once.
  void remove(HostedPartition.Watcher watcher) {
    lock.lock();
    try {
      HostedPartition.Watcher[] current = watchers;
      for (int i = 0; i < current.length; i++) {
        if (current[i].equals(watcher)) {
          HostedPartition.Watcher[] fewer = Arrays.copyOf(current, current.length - 1);
          System.arraycopy(current, i + 1, fewer, i, current.length - 1 - i);
          watchers = fewer.length == 0 ? NOBODY : fewer;
          return;
        }
      }
    } finally {
      lock.unlock();
    }
  }

  void notifyWatchers() {
    for (HostedPartition.Watcher watcher : watchers) {
      watcher.onChange();
    }
  }
}
