package io.millrace.storage.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Disk;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;

/// The segment files that a node keeps open, across all its log directories. Above the limit, idle
/// files are closed, and reopened on their next use ([CachedFile]).
///
/// Eviction uses the clock algorithm: a file that was used since the hand last passed it gets a
/// second chance. So using a file takes no lock.
public final class OpenFiles {
  /// With fewer, the files of one flush would evict each other.
  private static final int MIN_LIMIT = 16;

  private final IntSupplier limit;
  private final ReentrantLock lock = new ReentrantLock();

  /// In the order in which the hand passes them.
  @GuardedBy("lock")
  private final LinkedHashSet<CachedFile> open = new LinkedHashSet<>();

  /// @param limit queried whenever a file is opened, since connections may use up descriptors
  public OpenFiles(IntSupplier limit) {
    this.limit = limit;
  }

  /// The number of segment files that are open.
  public int count() {
    lock.lock();
    try {
      return open.size();
    } finally {
      lock.unlock();
    }
  }

  /// Closes idle files until the count is within the limit. Files that are in use stay open.
  public void trim() {
    trimTo(Math.max(MIN_LIMIT, limit.getAsInt()));
  }

  /// Closes half of the files, because the process is out of descriptors despite the limit.
  public void shed() {
    trimTo(count() / 2);
  }

  void noteOpened(CachedFile file) {
    lock.lock();
    try {
      open.add(file);
    } finally {
      lock.unlock();
    }
    trim();
  }

  void noteClosed(CachedFile file) {
    lock.lock();
    try {
      open.remove(file);
    } finally {
      lock.unlock();
    }
  }

  private void trimTo(int count) {
    // Closed outside of the lock, which all directories share: one of their disks may hang.
    evictDownTo(count).forEach(CachedFile::closeEvicted);
  }

  private List<Disk.File> evictDownTo(int count) {
    List<Disk.File> evicted = new ArrayList<>(1);
    lock.lock();
    try {
      for (int steps = 2 * open.size(); open.size() > count && steps > 0; steps--) {
        CachedFile next = open.removeFirst();
        Disk.File idle = next.evictIfIdle();
        if (idle == null) {
          open.add(next);
        } else {
          evicted.add(idle);
        }
      }
      return evicted;
    } finally {
      lock.unlock();
    }
  }
}
