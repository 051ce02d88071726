package io.millrace.storage.directory;

import io.millrace.host.Disk;
import io.millrace.host.DurableDirectories;
import io.millrace.storage.health.LogDirectoryException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Optional;

/// Locks a log directory for this process, and creates it if need be.
public final class DirectoryLock {
  public static final String LOCK_FILE = ".lock";

  private DirectoryLock() {}

  /// Throws [LogDirectoryException] if the directory cannot be created or written to, or is in use.
  public static Disk.Lock take(Disk disk, Path path) throws IOException {
    try {
      DurableDirectories.create(disk, path);
    } catch (FileSystemException e) {
      throw new LogDirectoryException(
          "cannot use " + path + " as a log directory: " + e.getMessage(), e);
    }
    return lock(disk, path);
  }

  private static Disk.Lock lock(Disk disk, Path path) throws IOException {
    Optional<Disk.Lock> held;
    try {
      held = disk.tryLock(path.resolve(LOCK_FILE));
    } catch (FileSystemException e) {
      throw new LogDirectoryException(
          "cannot write to the log directory " + path + ": " + e.getMessage(), e);
    }
    if (held.isEmpty()) {
      throw new LogDirectoryException(
          "the log directory "
              + path
              + " is in use by another process: stop that one, or use another directory");
    }
    return held.get();
  }
}
