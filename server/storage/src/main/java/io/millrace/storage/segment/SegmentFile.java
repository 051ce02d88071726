package io.millrace.storage.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Disk;
import io.millrace.storage.file.LogNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The `.log` file of a segment. It is opened when it is first needed, shared by its users, and
/// closed when it has not been used for a while, so that thousands of idle partitions hold no file
/// handles. An acquired file stays usable until it is released, even if it is renamed or deleted
/// meanwhile.
public final class SegmentFile {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentFile.class);

  private final Disk disk;
  private final Path directory;
  private final long baseOffset;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private String suffix = LogNames.LOG;

  @GuardedBy("lock")
  private Disk.@Nullable File file;

  @GuardedBy("lock")
  private int users;

  @GuardedBy("lock")
  private boolean usedSinceSweep;

  /// Whether the file is closed as soon as it has no users.
  @GuardedBy("lock")
  private boolean isRetired;

  SegmentFile(Disk disk, Path directory, long baseOffset) {
    this.disk = disk;
    this.directory = directory;
    this.baseOffset = baseOffset;
  }

  public Path path() {
    lock.lock();
    try {
      return directory.resolve(LogNames.file(baseOffset, suffix));
    } finally {
      lock.unlock();
    }
  }

  /// Appends `addition` to the name that the file will have when it is created.
  void begin(String addition) {
    lock.lock();
    try {
      suffix = suffix + addition;
    } finally {
      lock.unlock();
    }
  }

  /// Creates the file, which must not exist, and leaves it open.
  void create() throws IOException {
    lock.lock();
    try {
      file = disk.open(path(), Disk.OpenMode.CREATE_NEW);
      usedSinceSweep = true;
    } finally {
      lock.unlock();
    }
  }

  /// The open file, until [#release].
  public Disk.File acquire() throws IOException {
    lock.lock();
    try {
      Disk.File open = file;
      if (open == null) {
        open = disk.open(path(), Disk.OpenMode.EXISTING);
        file = open;
      }
      users++;
      usedSinceSweep = true;
      return open;
    } finally {
      lock.unlock();
    }
  }

  public void release() {
    lock.lock();
    try {
      users--;
      closeIfRetired();
    } finally {
      lock.unlock();
    }
  }

  /// Truncates the file. A hard-linked file is replaced by a copy; current readers keep the old
  /// one.
  void truncate(int size) throws IOException {
    if (!LinkedSegments.contains(disk, directory, baseOffset)) {
      Disk.File open = acquire();
      try {
        open.truncate(size);
      } finally {
        release();
      }
      return;
    }
    lock.lock();
    try {
      LinkedSegments.replace(disk, path(), size);
      if (file != null && users == 0) {
        file.close();
        file = null;
      }
    } finally {
      lock.unlock();
    }
  }

  /// Closes the file once it has no more users.
  public void retire() {
    lock.lock();
    try {
      isRetired = true;
      closeIfRetired();
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void closeIfRetired() {
    if (!isRetired || users > 0 || file == null) {
      return;
    }
    try {
      file.close();
    } catch (IOException e) {
      // All data that must be kept was flushed earlier.
      LOG.debug("closing {}", directory, e);
    }
    file = null;
  }

  /// Closes the file if it is not in use and has not been used since the last call. Returns whether
  /// the file is still open.
  public boolean closeIfIdle() throws IOException {
    lock.lock();
    try {
      boolean wasUsed = usedSinceSweep;
      usedSinceSweep = false;
      if (file != null && users == 0 && !wasUsed) {
        file.close();
        file = null;
      }
      return file != null;
    } finally {
      lock.unlock();
    }
  }

  /// Appends `addition` to the name of the file.
  void rename(String addition) throws IOException {
    lock.lock();
    try {
      renameTo(suffix + addition);
    } finally {
      lock.unlock();
    }
  }

  /// Removes `addition` from the end of the name.
  void end(String addition) throws IOException {
    lock.lock();
    try {
      renameTo(suffix.substring(0, suffix.length() - addition.length()));
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void renameTo(String newSuffix) throws IOException {
    disk.rename(path(), directory.resolve(LogNames.file(baseOffset, newSuffix)));
    suffix = newSuffix;
  }

  void delete() throws IOException {
    disk.delete(path());
  }
}
