package io.millrace.storage.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/// Makes the names of partition directories durable. One force covers all directories created
/// before it.
public final class DurableNames {
  private final Disk disk;
  private final Path path;
  private final AtomicLong made = new AtomicLong();
  private final ReentrantLock lock = new ReentrantLock();

  /// The number of directories that had been created when the names were last forced.
  @GuardedBy("lock")
  private long forced;

  public DurableNames(Disk disk, Path path) {
    this.disk = disk;
    this.path = path;
  }

  /// Notes that a directory was created. Its name is not durable yet.
  public void noteMade() {
    made.incrementAndGet();
  }

  /// Makes the names of all directories created before the call durable.
  public void force() throws IOException {
    long wanted = made.get();
    lock.lock();
    try {
      if (forced < wanted) {
        long covered = made.get();
        disk.forceDirectory(path);
        forced = covered;
      }
    } finally {
      lock.unlock();
    }
  }
}
