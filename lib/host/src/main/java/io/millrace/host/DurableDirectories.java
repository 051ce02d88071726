package io.millrace.host;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;

/// Creates directories that survive a power cut.
public final class DurableDirectories {
  private DurableDirectories() {}

  /// Creates a directory and its missing parents. A level gets its first entry only after its own
  /// name is durable. So an empty one may be left by an attempt that failed, and is forced again.
  public static void create(Disk disk, Path directory) throws IOException {
    Path path = directory.toAbsolutePath();
    Path parent = path.getParent();
    if (parent == null) {
      return;
    }
    if (!disk.isDirectory(path)) {
      create(disk, parent);
      disk.createDirectories(path);
      disk.forceDirectory(parent);
    } else {
      forceIfEmpty(disk, path, parent);
    }
  }

  private static void forceIfEmpty(Disk disk, Path path, Path parent) throws IOException {
    try {
      // The parent of a mount point may be on a file system without fsync.
      if (disk.list(path).isEmpty()
          && disk.space(path).totalBytes() == disk.space(parent).totalBytes()) {
        disk.forceDirectory(parent);
      }
    } catch (AccessDeniedException e) {
      // Another user has created the directory.
    }
  }
}
