package io.millrace.storage.segment;

import io.millrace.host.Disk;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.offline.LogImport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/// Segments whose files are hard links shared with another directory, created by [LogImport].
/// Writing to such a file, or truncating it, would change the other directory. So they are only
/// read, renamed and deleted. One that must be truncated is replaced by a copy.
///
/// The file `linked-below` of a log has the offset below which its segments may be links.
public final class LinkedSegments {
  private static final int COPY_BYTES = 1 << 20;

  private LinkedSegments() {}

  /// Notes that the segments that begin below `offset` may be links. Durable on return.
  public static void note(Disk disk, Path directory, long offset) throws IOException {
    SmallFile.replace(disk, directory.resolve(LogNames.LINKED), offset + "\n");
  }

  /// Whether a segment may be a link.
  public static boolean contains(Disk disk, Path directory, long baseOffset) throws IOException {
    Optional<String> text = SmallFile.readText(disk, directory.resolve(LogNames.LINKED));
    try {
      return text.isPresent() && baseOffset < Long.parseLong(text.get().strip());
    } catch (NumberFormatException damaged) {
      return true; // an unnecessary copy is harmless
    }
  }

  /// Replaces a file by a copy of its first `size` bytes.
  public static void replace(Disk disk, Path file, int size) throws IOException {
    Path copy = file.resolveSibling(file.getFileName() + LogNames.TEMPORARY);
    copy(disk, file, copy, size);
    disk.rename(copy, file);
    disk.forceDirectory(SmallFile.directoryOf(file));
  }

  /// Copies the first `size` bytes of a file. They are durable on return.
  public static void copy(Disk disk, Path from, Path to, long size) throws IOException {
    try (Disk.File source = disk.openReadOnly(from);
        Disk.File target = disk.open(to, Disk.OpenMode.CREATE_IF_MISSING)) {
      target.truncate(0);
      ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(COPY_BYTES, size));
      for (long position = 0; position < size; position += buffer.limit()) {
        buffer.clear().limit((int) Math.min(buffer.capacity(), size - position));
        if (source.read(buffer, position) < buffer.limit()) {
          throw new IOException(from + " became shorter while it was copied");
        }
        target.write(buffer.flip(), position);
      }
      target.force();
    }
  }
}
