package io.millrace.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.storage.flush.Wakeups;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The watchers of a partition. Notifying them holds no lock.
final class Watchers {
  private static final HostedPartition.Watcher[] NOBODY = {};
  private static final int FEW = 16;

  private final ReentrantLock lock = new ReentrantLock();

  /// Never changed, so that notifications can read it without the lock. Null after a change of
  /// [#many].
  private volatile HostedPartition.Watcher @Nullable [] watchers = NOBODY;

  /// Has the watchers while there are more than a few. Copying them for each change would take
  /// quadratic time when many consumers come or leave.
  @GuardedBy("lock")
  private @Nullable Set<HostedPartition.Watcher> many;

  void add(HostedPartition.Watcher watcher) {
    lock.lock();
    try {
      if (many == null && current().length >= FEW) {
        many = new LinkedHashSet<>(Arrays.asList(current()));
      }
      if (many != null) {
        many.add(watcher);
        watchers = null;
      } else {
        HostedPartition.Watcher[] more = Arrays.copyOf(current(), current().length + 1);
        more[more.length - 1] = watcher;
        watchers = more;
      }
    } finally {
      lock.unlock();
    }
  }

  /// Removes a watcher that was added once.
  void remove(HostedPartition.Watcher watcher) {
    lock.lock();
    try {
      if (many != null) {
        many.remove(watcher);
        watchers = many.isEmpty() ? NOBODY : null;
        many = many.isEmpty() ? null : many;
        return;
      }
      HostedPartition.Watcher[] current = current();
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

  private HostedPartition.Watcher[] current() {
    HostedPartition.Watcher[] known = watchers;
    if (known != null) {
      return known;
    }
    lock.lock();
    try {
      known = watchers;
      if (known == null) {
        known = Objects.requireNonNull(many).toArray(NOBODY);
        watchers = known;
      }
      return known;
    } finally {
      lock.unlock();
    }
  }

  void notifyWatchers() {
    for (HostedPartition.Watcher watcher : current()) {
      watcher.onChange();
    }
  }

  void notifyOfAppend(Wakeups wakeups) {
    for (HostedPartition.Watcher watcher : current()) {
      watcher.onAppend(wakeups);
    }
  }

  void notifyOfCommit(Wakeups wakeups) {
    for (HostedPartition.Watcher watcher : current()) {
      watcher.onCommit(wakeups);
    }
  }
}
