package io.millrace.storage.file;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import java.io.IOException;
import java.nio.file.Path;

/// Linux can neither write to a part of a block that it cannot read, nor cut a file there. This
/// class replaces such blocks by zeros, in files whose readers take zeros for damage and can do
/// without them, such as indexes.
public final class BadSectors {
  private BadSectors() {}

  /// Changes a file in place. If that fails and the file has bad sectors, replaces them and runs
  /// `change` again.
  public static void change(Disk disk, Path path, Disk.OpenMode mode, Disk.Borrower change)
      throws IOException {
    try (Disk.File file = disk.open(path, mode)) {
      if (tryChange(disk, path, file, change)) {
        return;
      }
    }
    try (Disk.File copy = disk.open(path, mode)) {
      change.accept(copy);
    }
  }

  /// Returns false if the file has been replaced instead.
  private static boolean tryChange(Disk disk, Path path, Disk.File file, Disk.Borrower change)
      throws IOException {
    try {
      change.accept(file);
      return true;
    } catch (DiskFullException e) {
      throw e;
    } catch (IOException e) {
      if (replace(disk, path)) {
        return false;
      }
      throw e;
    }
  }

  /// Durably replaces the bad sectors of a file. Returns false if it has none, or does not exist.
  public static boolean replace(Disk disk, Path path) throws IOException {
    if (!disk.exists(path)) {
      return false;
    }
    try (PartlyReadableFile file = PartlyReadableFile.open(disk, path)) {
      boolean isDamaged = file.findDamageEnd() > 0;
      if (isDamaged) {
        file.replaceByCopy();
      }
      return isDamaged;
    }
  }
}
