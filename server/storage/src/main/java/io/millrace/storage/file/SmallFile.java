package io.millrace.storage.file;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/// Files that are read and written whole: checkpoints, snapshots, properties.
public final class SmallFile {
  /// Far above the size of any such file. Larger files are not read.
  private static final long MAX_BYTES = 1L << 30;

  private SmallFile() {}

  /// Replaces a file so that after a crash either the old or the new content is there. The new
  /// content is durable on return. Takes a temporary file, an fsync, a rename, and an fsync of the
  /// directory.
  public static void replace(Disk disk, Path path, ByteBuffer content) throws IOException {
    replace(disk, path, content, true);
    disk.forceDirectory(directoryOf(path));
  }

  public static void replace(Disk disk, Path path, String content) throws IOException {
    replace(disk, path, bytes(content));
  }

  /// Replaces a file without an fsync. After a machine crash it may have any content, so this is
  /// only for dispensable files whose corruption is detected.
  public static void replaceLazily(Disk disk, Path path, ByteBuffer content) throws IOException {
    replace(disk, path, content, false);
  }

  public static void replaceLazily(Disk disk, Path path, String content) throws IOException {
    replaceLazily(disk, path, bytes(content));
  }

  private static void replace(Disk disk, Path path, ByteBuffer content, boolean isForced)
      throws IOException {
    replace(disk, path, file -> file.write(content, 0), isForced);
  }

  /// Replaces a file by what `writer` writes. The caller forces the directory.
  static void replace(Disk disk, Path path, Disk.Borrower writer, boolean isForced)
      throws IOException {
    Path temporary = path.resolveSibling(path.getFileName() + LogNames.TEMPORARY);
    try {
      try (Disk.File file = disk.open(temporary, Disk.OpenMode.CREATE_IF_MISSING)) {
        file.truncate(0);
        writer.accept(file);
        if (isForced) {
          file.force();
        }
      }
      disk.rename(temporary, path);
    } catch (DiskFullException e) {
      try {
        disk.delete(temporary); // frees its space
      } catch (DiskFullException alsoFull) {
        e.addSuppressed(alsoFull); // A copy-on-write file system needs space to delete, too.
      }
      throw e;
    }
  }

  private static ByteBuffer bytes(String content) {
    return ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8));
  }

  /// The content of a file, empty if there is no such file.
  public static Optional<ByteBuffer> read(Disk disk, Path path) throws IOException {
    return read(disk, path, false);
  }

  private static Optional<ByteBuffer> read(Disk disk, Path path, boolean detectsDamage)
      throws IOException {
    // Most marker files of a log are absent, and an exception for each would slow startup.
    if (!disk.exists(path)) {
      return Optional.empty();
    }
    try (Disk.File file =
        detectsDamage ? PartlyReadableFile.open(disk, path) : disk.openReadOnly(path)) {
      long size = file.size();
      if (size > MAX_BYTES) {
        throw new IOException(path + " has " + size + " bytes: not a file of a log directory");
      }
      ByteBuffer content = ByteBuffer.allocate((int) size);
      file.read(content, 0);
      return Optional.of(content.flip());
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /// Reads a file whose checksum the caller verifies. An unreadable sector then counts as damage.
  public static Optional<ByteBuffer> readChecksummed(Disk disk, Path path) throws IOException {
    return read(disk, path, true);
  }

  public static Optional<String> readText(Disk disk, Path path) throws IOException {
    return read(disk, path).map(bytes -> StandardCharsets.UTF_8.decode(bytes).toString());
  }

  /// Reads a file that the caller can do without, and ignores if it is damaged. An unreadable
  /// sector then counts as damage.
  public static Optional<String> readDispensable(Disk disk, Path path) throws IOException {
    return read(disk, path, true).map(bytes -> StandardCharsets.UTF_8.decode(bytes).toString());
  }

  public static Path directoryOf(Path path) {
    Path parent = path.getParent();
    if (parent == null) {
      throw new IllegalArgumentException(path + " names no directory");
    }
    return parent;
  }
}
