package io.millrace.storage.directory;

import io.millrace.host.Disk;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.health.LogDirectoryException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Locks a log directory for this process, and creates it if need be.
public final class DirectoryLock {
  public static final String LOCK_FILE = ".lock";

  private DirectoryLock() {}

  /// Throws [LogDirectoryException] if the directory cannot be created or written to, or is in use.
  public static Disk.Lock take(Disk disk, Path path) throws IOException {
    try {
      createDurably(disk, path);
    } catch (FileSystemException e) {
      throw new LogDirectoryException(
          "cannot use " + path + " as a log directory: " + e.getMessage(), e);
    }
    return lock(disk, path);
  }

  /// Creates a directory and its missing parents, and makes their names durable.
  private static void createDurably(Disk disk, Path path) throws IOException {
    List<Path> parents = new ArrayList<>();
    Path missing = path.toAbsolutePath();
    while (!disk.exists(missing)) {
      Path parent = SmallFile.directoryOf(missing);
      parents.add(parent);
      missing = parent;
    }
    disk.createDirectories(path);
    for (Path parent : parents.reversed()) {
      disk.forceDirectory(parent);
    }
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
